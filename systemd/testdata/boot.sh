#!/bin/sh
# Becomes the first process of a container and boots systemd in it. The
# container has the files of this machine, without the administrator's units;
# what it changes is kept in memory. It must start in new namespaces of its own.
#
#   boot.sh DIR SOURCE GROUP
#
# DIR is an empty folder to build it in, SOURCE a folder that it sees as /mnt,
# GROUP the name of its control group. FLOWHOUND_ROOTFS names the root file system
# of another distribution, to use in place of this machine's.
set -eu
dir=$1 source=$2 group=$3
export PATH=/usr/sbin:/usr/bin:/sbin:/bin

mount --make-rprivate /
mount -t tmpfs tmpfs "$dir"
mkdir "$dir/changes" "$dir/work" "$dir/root"
mount -t overlay overlay -o "lowerdir=${FLOWHOUND_ROOTFS:-/},upperdir=$dir/changes,workdir=$dir/work" "$dir/root"
cd "$dir/root"

mount --bind "$source" mnt
# Read-only, so that nothing in the container sets up the kernel and its devices.
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=1777 tmpfs tmp
mount -t tmpfs -o mode=755 tmpfs dev
for device in null zero full random urandom tty; do
  touch "dev/$device"
  mount --bind "/dev/$device" "dev/$device"
done
ln -s /proc/self/fd dev/fd
ln -s pts/ptmx dev/ptmx

rm -rf etc/systemd/system etc/flowhound var/lib/flowhound var/lib/private var/log/journal
mkdir etc/systemd/system
# systemd 257 ID-maps the directories of dynamic users where it can: on ext4 and
# tmpfs, but not on overlayfs.
for private in var/lib/private var/cache/private var/log/private; do
  mkdir -p $private
  mount -t tmpfs -o mode=700 tmpfs $private
done
: >etc/machine-id
ip link set lo up
mkdir "sys/fs/cgroup/$group"
echo 0 >"sys/fs/cgroup/$group/cgroup.procs"

mkdir run/machine
pivot_root . run/machine
umount -l run/machine
exec env -i container=other PATH="$PATH" setpriv --bounding-set=-sys_module,-sys_time \
  /lib/systemd/systemd --system --unit=multi-user.target
