# The texts that FlowHound writes for subscribers. To change or translate them, copy this file and
# set report.texts to its path. The copy replaces all of it. See docs/manual/texts.md.
#
# Keep the {placeholders} as they are. Put a text in quotes if it begins with one, or has ": ".

# The paragraphs before the first placeholder are the opening. Those with placeholders are repeated
# for each device.
message: |
  A device that uses your internet connection appears to be infected with harmful software.

  What happened
  {activity}

  Which device it is
  {device}

  What to do
  {steps}

  When you have finished, please let us know, and we will check that the problem has gone. If you have no such device or get stuck, contact us and we will help.

# A name such as Europe/Berlin.
zone: UTC
# How {time} is written. {year} and {zone} may be left out.
time: "{year}-{month}-{day} at about {hour}:{minute} ({zone})"
# One line of {steps}.
step: "{number}. {step}"

# {activity}, by the kind of finding.
activities:
  - kinds: [scan]
    text: On {time}, a device on your connection was searching the internet for other devices to break into. Infected devices do this without their owners noticing.
  - kinds: [brute-force]
    text: On {time}, a device on your connection was trying to guess the passwords of other people's computers. Infected devices do this without their owners noticing.
  - kinds: [spam]
    text: On {time}, a device on your connection was sending junk email in large amounts. Infected devices do this without their owners noticing, and the messages do not appear in your mailbox.
  - kinds: [flood]
    text: On {time}, a device on your connection took part in an attack that tries to overload somebody else's website or service. Infected devices do this without their owners noticing.
  - kinds: [c2, popular-server, star, fan, shared-servers]
    text: On {time}, a device on your connection contacted a computer that criminals use to control infected devices.
  - kinds: [overlay, seeded, shared-peers, league]
    text: On {time}, a device on your connection was in contact with a group of infected devices that criminals control.
  - kinds: [listed]
    text: An organisation that tracks harmful software on the internet has told us that it saw an infected device on your connection on {time}.
# For all other kinds, also those of later releases.
other_activity: On {time}, a device on your connection behaved in a way that is typical of infected devices.

# For an abuse report that tells of an attack, and of no infection. No device is guessed.
attack:
  opening: Somebody has reported unwanted traffic from your internet connection. The report does not say what caused it.
  activities:
    spam: We have received a report that on {time}, a device on your connection sent junk email.
    scan: We have received a report that on {time}, a device on your connection probed other people's computers for a way in.
    brute-force: We have received a report that on {time}, a device on your connection tried to guess the password of somebody else's computer.
    flood: We have received a report that on {time}, a device on your connection took part in an attack that tries to overload a website or service.
    exploit: We have received a report that on {time}, a device on your connection tried to break into somebody else's computer.
    other: We have received a report that on {time}, a device on your connection attacked somebody else's computer.
  steps: attack

# For proxy malware, which FlowHound knows by its name.
proxy:
  opening: Your internet connection appears to relay traffic for strangers.
  # Other kinds keep their text.
  activities:
    - kinds: [c2, popular-server, star, fan, shared-servers, overlay, seeded, shared-peers, league]
      text: On {time}, a device on your connection contacted a network that rents out other people's internet connections.
    - kinds: [listed]
      text: An organisation that tracks harmful software has told us that on {time}, a device on your connection contacted a network that rents out other people's internet connections.
  # Follows the activity.
  explanation: The device has software that relays traffic for strangers, so what they do online seems to come from you. Either the device is infected, or somebody has installed an app that shares your connection, such as a free VPN.
  # The list on the right replaces that on the left.
  steps: {android: proxy-android, computer: proxy-computer, any: proxy-any}

# For findings that one device does not explain.
several_devices:
  opening: There appear to be problems with more than one device on your internet connection. Please follow the steps for each of them.
  heading: Device {number}

# The first paragraph if the problem has returned. {time} is that of the cleanup.
returned:
  cleanup_failed: The cleanup on {time} did not work, because the problem has continued since then. A step may have been missed, or the cause may be another device.
  after_cleanup: We have seen a problem again since the cleanup on {time}. Either the cleanup did not work, or there is a new cause.
  no_cleanup: Your connection had a problem before. It stopped for a while, and now it is back.

# {device} begins with these if an abuse report has a plain model or name.
reported_model: A security report describes the device as "{model}". You may find this name on its label.
reported_name: According to a security report, the device calls itself "{name}".

# {device} goes on with a guess. FlowHound looks for a device with a word of `reported` in the abuse
# report, then for one of `families` in the malware's name, then for one of `behaviours`. The first
# device that fits is taken. Translate only `guess`.
devices:
  - guess: We cannot be sure, but it is probably a security camera, or the box that records its pictures.
    steps: reset
    reported: [camera, ipcam, webcam, cctv, dvr, nvr, video system, hikvision, dahua]
  - guess: We cannot be sure, but it is probably your router, the box that connects you to the internet.
    steps: reset
    reported: [router, modem, mikrotik]
    families: [vpnfilter, themoon, meris, avrecon, ngioweb, nsocks, 5socks, anyproxy, socksescort]
  - guess: We cannot be sure, but it is probably a network drive, a box that stores your files or backups.
    steps: storage
    reported: [nas, qnap, synology]
    families: [qsnatch]
  - guess: We cannot be sure, but it is probably an Android TV box or streaming stick, or else an Android phone or tablet.
    steps: android
    reported: [android, dalvik, tv box]
    families: [android, badbox, badbox2, vo1d, vo1d2, popa, ipidea, proxylib, triada, kimwolf, flubot, hummer]
    behaviours:
      - {kinds: [scan, brute-force, listed], ports: [5555]} # ADB
  - guess: We cannot be sure, but it is probably a Windows computer or laptop.
    steps: computer
    reported: [windows, win32, win64, msie, desktop]
    families: [andromeda, gamarue, amadey, asyncrat, bumblebee, conficker, downadup, cutwail, danabot, dridex,
      emotet, heodo, gozi, icedid, lumma, necurs, njrat, nymaim, phorpiex, pikabot, pykspa, qakbot, qbot, ramnit,
      redline, remcos, sality, smokeloader, socks5systemz, tinba, tofsee, trickbot, ursnif, virut, wannacry,
      zeroaccess, zeus, bunitu, ghostsocks, proxyback, socks5 systemz]
    behaviours:
      - {kinds: [scan, brute-force, listed], ports: [135, 139, 445, 1433, 3389]} # RPC, SMB, SQL Server, RDP
      - {kinds: [spam]}
  - guess: We cannot be sure, but it is probably an Apple Mac computer.
    steps: computer
    reported: [macintosh, macbook, imac]
    families: [flashback, shlayer]
  - guess: We cannot be sure, but it is probably a security camera, or the box that records its pictures. If you have neither, it is probably your router, the box that connects you to the internet.
    steps: reset
    families: [mirai, aisuru, bashlite, gafgyt, hajime, moobot, mozi, okiru, satori]
    behaviours:
      # SSH, Telnet, TR-069, and the management ports of routers and recorders
      - {kinds: [scan, brute-force, listed], ports: [22, 2222, 23, 2323, 7547, 8291, 34567, 37215, 37777, 52869]}
  - guess: We cannot be sure, but it is probably a security camera or a cheap streaming box for your TV. If you have neither, it is probably your router, the box that connects you to the internet.
    steps: unplug
    behaviours:
      - {kinds: [flood]}
# If none fits. The guess is left out if the report has named the device.
unknown_device:
  guess: We cannot tell which device it is. It could be a computer, a phone, or anything else that uses your connection.
  steps: any

# {steps}: three or four for each sort of device.
steps:
  reset:
    - Pull out the device's power plug for a minute, then plug it in again. This usually stops the harmful software for a few hours.
    - If it is your router, stop here and contact us, and we will do the rest with you. Otherwise, reset it. On most devices, you hold down the small button marked Reset for 15 seconds. This erases its settings, and perhaps its recordings.
    - Set the device up again as when it was new, usually with its maker's app. When it asks for a password, choose a new one of 12 characters or more. This is the device's own password, not that of your Wi-Fi.
    - Choose Update in that app. If you cannot finish these steps, leave the device unplugged and contact us.
  unplug:
    - If you have a streaming box or stick from a little-known brand, unplug it and stop using it. Some are sold already infected, and cannot be cleaned.
    - If you have a security camera, hold down its small Reset button for 15 seconds. This erases its settings, and perhaps its recordings.
    - Set the camera up again with its maker's app, choose a new password of 12 characters or more, and choose Update.
    - If you have no such box and no camera, pull out your router's power plug for a minute, plug it in again, and contact us. We will do the rest with you.
  storage:
    - Copy your important files from the device to another disk.
    - Install the latest update on its settings page, and run the maker's tool for removing harmful software.
    - Change all its passwords, and switch off access from the internet in its settings.
  android:
    - If you have a TV box or streaming stick from a little-known brand, unplug it and stop using it. Some are sold already infected, and cannot be cleaned.
    - On your other Android devices, remove all apps that you do not know or that did not come from the Play Store.
    - On each of them, open the Play Store, tap your profile picture, choose Play Protect and start a scan. Then install all updates in Settings.
    - Change your important passwords, starting with email and banking. Use a different device for this.
  computer:
    - Run a full virus scan on each of these computers, and remove what it finds. On Windows, open Windows Security from the Start menu, and choose Virus & threat protection, Scan options, Full scan.
    - Open the computer's Settings, search for Update, and install all updates. Then restart it.
    - Change your important passwords, starting with email and banking. Use a different device for this, such as your phone.
    - If you get another warning like this one, take the computer to a repair shop, and show them this message.
  any:
    - Run a full virus scan on each of your computers, and remove what it finds.
    - Install all updates on your computers, phones and tablets, and remove apps that you do not know.
    - Restart your other connected devices, such as cameras, TV boxes and your router. Update each one and give it a new password, as its manual explains.
    - Change your important passwords, starting with email and banking. Use a device that you have already checked.
  proxy-android:
    - If you have a TV box, streaming stick or projector from a little-known brand, unplug it and stop using it. Many are sold already infected and cannot be cleaned, not even by a factory reset. Replace it with one from a well-known brand.
    - On your phones, tablets, TVs and computers, remove apps that offer a free VPN, free films or sport, or money for sharing your connection. Everybody who uses your connection should do the same.
    - On your other Android devices, remove all apps that did not come from the Play Store. Then open the Play Store, tap your profile picture, choose Play Protect and start a scan.
    - Change the passwords that you have used on the affected device. Use a different device for this.
  proxy-computer:
    - On each of these computers, remove apps and browser extensions that offer a free VPN or money for sharing your connection, and any pirated programs.
    - Run a full virus scan, and remove what it finds. On Windows, open Windows Security from the Start menu, and choose Virus & threat protection, Scan options, Full scan. Then install all updates.
    - Change your important passwords, starting with email and banking. Use a different device for this, such as your phone.
    - If you also have a TV box or streaming stick from a little-known brand, unplug it and stop using it. Many are sold with such software, and cannot be cleaned.
  proxy-any:
    - If you have a TV box, streaming stick or projector from a little-known brand, unplug it and stop using it. Many are sold already infected and cannot be cleaned, not even by a factory reset. Replace it with one from a well-known brand.
    - On your phones, tablets, TVs and computers, remove apps that offer a free VPN, free films or sport, or money for sharing your connection. Everybody who uses your connection should do the same.
    - Run a full virus scan on each of your computers, and remove what it finds.
    - If you have found nothing, it may be your router. Contact us, and we will check it with you.
  attack:
    - Ask everybody who uses your connection whether they, or a program that they run, could have done this at that time. If so, stop it or correct the program's settings.
    - Remove apps that share your connection with strangers, such as free VPN apps. If people you do not know could be using your Wi-Fi, change its password.
    - If that does not explain it, run a full virus scan on your computers. Update your other devices, such as cameras and your router, and give them new passwords.
    - If you think that the report is mistaken, tell us.
