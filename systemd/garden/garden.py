"""Moves the subscribers that `flowhound report` names into a walled garden, and back.

Usage: python3 garden.py garden.ini. The manual's page garden.md has the settings.
"""

import base64
import configparser
import hmac
import json
import logging
import pathlib
import re
import sqlite3
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from http.server import BaseHTTPRequestHandler, HTTPServer

NOTICES = ("infected", "still_infected", "returned")
ENDINGS = ("quiet", "retracted")
MAX_AGE = 300  # seconds for which a signed request is valid
MAX_BODY = 1 << 20  # bytes
MAX_ATTRIBUTE = 253  # bytes, RFC 2865 section 5
NO_SESSION = "Session-Context-Not-Found"  # RFC 5176 section 3.5

# The RADIUS server reads this table at each login. A closed row keeps a repeated notice from reopening it.
SCHEMA = """CREATE TABLE IF NOT EXISTS incidents (id TEXT PRIMARY KEY, subscriber TEXT, open INTEGER, since REAL);
CREATE INDEX IF NOT EXISTS by_login ON incidents (subscriber COLLATE NOCASE);"""


def is_signed(headers, body):
    """Checks the timestamp and the signature, as Standard Webhooks defines them."""
    stamp = headers.get("webhook-timestamp", "")
    if not re.fullmatch("[0-9]{1,12}", stamp) or abs(time.time() - int(stamp)) > MAX_AGE:
        return False
    signed = f"{headers.get('webhook-id')}.{stamp}.".encode() + body
    want = b"v1," + base64.b64encode(hmac.digest(secret, signed, "sha256"))
    return any(hmac.compare_digest(want, got.encode()) for got in headers.get("webhook-signature", "").split())


def send_coa(bng, attributes):
    """Returns "ACK", the cause of a NAK, or None if the BNG does not answer."""
    request = f"{attributes}\nEvent-Timestamp = {int(time.time())}\nMessage-Authenticator = 0x00\n"
    command = ["radclient", "-x", "-t", "2", "-r", "2", "-S", config["coa_secret_file"], bng, "coa"]
    done = subprocess.run(command, input=request, capture_output=True, text=True, errors="replace")
    if done.returncode == 0:
        return "ACK"
    _, is_nak, reply = done.stdout.partition("\nReceived CoA-NAK")
    if not is_nak:
        logging.error("BNG %s: no answer. %s", bng, done.stderr.strip())
        return None
    cause = re.search(r"^\tError-Cause = (.+)$", reply, re.MULTILINE)
    return cause[1] if cause else "NAK"


def change_sessions(bng, subscriber, session, change):
    """Changes the subscriber's current sessions on one BNG. Text from an event is sent in hex, so it is only data."""
    user_name = f"Attr-1 = 0x{subscriber.encode().hex()}"
    answer = send_coa(bng, f"{user_name}\n{change}")
    may_need_session = answer not in ("ACK", NO_SESSION, None)
    if not may_need_session or not session:
        return answer
    session_id = f"Attr-44 = 0x{session.encode().hex()}"
    second = send_coa(bng, f"{user_name}\n{session_id}\n{change}")
    return answer if second == NO_SESSION else second  # a later session may exist


def record(event):
    """Stores an event. Returns the subscriber of its incident, or None if there is nothing to do."""
    incident, subscriber = event["incident"], event.get("subscriber", "")
    is_proven = event.get("attribution") != "unconfirmed"
    if event["type"] in NOTICES and is_proven and 0 < len(subscriber.encode()) <= MAX_ATTRIBUTE:
        db.execute("INSERT OR IGNORE INTO incidents VALUES (?, ?, 1, ?)", (incident, subscriber, time.time()))
    if event["type"] in ENDINGS:
        db.execute("UPDATE incidents SET open = 0 WHERE id = ?", (incident,))
    row = db.execute("SELECT subscriber, since FROM incidents WHERE id = ?", (incident,)).fetchone()
    subscriber, since = row or (None, None)
    has_fallen_silent = event["type"] == "quiet" and event.get("reason") != "cleaned"
    if subscriber and has_fallen_silent:
        last_evidence = datetime.fromisoformat(event["time"].replace("Z", "+00:00")).timestamp()
        if last_evidence < since + 300:
            logging.warning("incident %s: no evidence since the garden began. Does it hide the traffic?", incident)
    return subscriber


def handle(event):
    """Returns whether the event is done. Doing it twice does no harm."""
    subscriber = record(event)
    if not subscriber:
        logging.info("incident %s: %s ignored: no confirmed subscriber, or it has ended", event["incident"], event["type"])
        return True
    is_walled = db.execute("SELECT 1 FROM incidents WHERE open AND subscriber = ? COLLATE NOCASE", (subscriber,)).fetchone()
    action = "wall" if is_walled else "release"
    bngs, change = config["bngs"].split(), config[action]
    with ThreadPoolExecutor(len(bngs)) as pool:
        answers = list(pool.map(lambda bng: change_sessions(bng, subscriber, event.get("session"), change), bngs))
    is_offline = set(answers) == {NO_SESSION}
    level = logging.INFO if "ACK" in answers or is_offline else logging.ERROR
    logging.log(level, "incident %s: %s: %s: %s", event["incident"], event["type"], action, dict(zip(bngs, answers)))
    if None in answers and "ACK" not in answers:  # the silent BNG may have the session
        return False
    db.execute("UPDATE incidents SET subscriber = NULL WHERE id = ? AND NOT open", (event["incident"],))
    return True


class Webhook(BaseHTTPRequestHandler):
    timeout = 5  # seconds that a stalled client may hold up the others

    def do_POST(self):
        length = self.headers.get("content-length", "")
        if not re.fullmatch("[0-9]{1,9}", length) or int(length) > MAX_BODY:
            return self.send_error(413)
        body = self.rfile.read(int(length))
        if not is_signed(self.headers, body):
            return self.send_error(401, "Wrong signature or timestamp")
        event = json.loads(body)
        if "incident" not in event:
            return self.send_error(400, "Want the format flowhound")
        if handle(event):
            self.send_response(204)
        else:
            self.send_response(503)
            self.send_header("Retry-After", "30")
        self.end_headers()

    def log_request(self, *_):
        """Leaves the log to handle, which names incidents and no subscribers."""


logging.basicConfig(level=logging.INFO, format="%(levelname)s %(message)s")
settings = configparser.ConfigParser(interpolation=None)
settings.read_string(pathlib.Path(sys.argv[1]).read_text())
config = settings["garden"]
secret = pathlib.Path(config["webhook_secret_file"]).read_text().strip()
secret = base64.b64decode(secret.removeprefix("whsec_"), validate=True)
if len(secret) < 24:
    sys.exit("webhook_secret_file: want whsec_ and 24 bytes or more in base64")
db = sqlite3.connect(config["database"], isolation_level=None)  # each statement is committed
db.executescript(SCHEMA)
host, port = config["listen"].rsplit(":", 1)
server = HTTPServer((host, int(port)), Webhook)
logging.info("listening on %s", config["listen"])
server.serve_forever()
