# FlowHound in a container:
#
#   docker load -i flowhound_VERSION_image.tar && docker compose up -d
#   docker compose exec flowhound flowhound setup
#   docker compose restart
#   docker compose exec flowhound flowhound status
#
# The container uses host networking. On a bridge network, every router would
# appear with the bridge's source IP. Setup writes setup.yaml and its secrets into
# the volume. To keep a configuration of your own instead, mount it as shown below.
services:
  flowhound:
    image: flowhound:latest
    network_mode: host
    restart: unless-stopped
    stop_grace_period: 150s # shutdown flushes the received flows to disk
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    volumes:
      - state:/var/lib/flowhound
    #  - ./flowhound.yaml:/etc/flowhound/flowhound.yaml:ro
    # command: [run, --config, /etc/flowhound/flowhound.yaml]
volumes:
  state:
