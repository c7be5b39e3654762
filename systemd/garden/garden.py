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
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from http.server import BaseHTTPRequestHandler, HTTPServer

NOTICES = ("infected", "still_infected", "returned")  # an output without the key garden walls with these
ENDINGS = ("released", "quiet", "retracted")
MAX_AGE = 300  # seconds for which a signed request is valid
MAX_BODY = 1 << 20  # bytes
MAX_ATTRIBUTE = 253  # bytes, RFC 2865 section 5
MAX_SESSIONS = 8  # of one line that get a CoA; older ones have lost their Stop
RETENTION = 30 * 86400  # seconds for which handled events and ended sessions are kept
UNKNOWN_LINE = b""  # stands for all lines of a login
NO_SESSION = "Session-Context-Not-Found"  # RFC 5176 section 3.5

SCHEMA = """
PRAGMA journal_mode = WAL; -- a login does not wait for accounting

-- A closed row keeps a repeated notice from reopening it.
CREATE TABLE IF NOT EXISTS incidents (id TEXT PRIMARY KEY, subscriber TEXT, open INTEGER, since REAL);
CREATE INDEX IF NOT EXISTS by_login ON incidents (subscriber COLLATE NOCASE);

-- The lines that an incident has walled, and the sessions that its events named.
CREATE TABLE IF NOT EXISTS lines (incident TEXT, line BLOB, session BLOB, PRIMARY KEY (incident, line, session));
-- An incident from release 0.7.0 has walled its whole login.
INSERT INTO lines SELECT id, x'', x'' FROM incidents WHERE subscriber IS NOT NULL AND id NOT IN (SELECT incident FROM lines);

-- The RADIUS server reads this at each login.
CREATE VIEW IF NOT EXISTS walled AS
    SELECT subscriber COLLATE NOCASE AS login, line FROM incidents JOIN lines ON incident = id WHERE open;

-- The RADIUS server writes this from accounting.
CREATE TABLE IF NOT EXISTS sessions (login TEXT COLLATE NOCASE, id BLOB, line BLOB, ended REAL, PRIMARY KEY (login, id, line));
CREATE INDEX IF NOT EXISTS by_end ON sessions (ended);

CREATE TABLE IF NOT EXISTS handled (event TEXT PRIMARY KEY, at REAL);
"""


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


def selector(login, session=None):
    """Returns the attributes that select one session, or all of a login. They are in hex, so they are only data."""
    user_name = f"Attr-1 = 0x{login.encode().hex()}"
    return f"{user_name}\nAttr-44 = 0x{session.hex()}" if session else user_name


def change(action, selectors):
    """Sends every BNG a CoA for each selector. Returns the set of (BNG, answer)."""
    requests = [(bng, f"{selected}\n{config[action]}") for bng in config["bngs"].split() for selected in selectors]
    with ThreadPoolExecutor(len(requests) or 1) as pool:
        sent = [(bng, pool.submit(send_coa, bng, attributes)) for bng, attributes in requests]
    return {(bng, answer.result()) for bng, answer in sent}


def is_applied(answers):
    return any(answer == "ACK" for _, answer in answers)


def is_offline(answers):
    return all(answer == NO_SESSION for _, answer in answers)


def needs_retry(answers):
    """Reports whether a silent BNG may have the session."""
    return not is_applied(answers) and any(answer is None for _, answer in answers)


def column(query, *values):
    return [value for (value,) in db.execute(query, values)]


def line_of(login, session):
    lines = column("SELECT line FROM sessions WHERE login = ? AND id = ? ORDER BY rowid DESC", login, session)
    return lines[0] if lines else UNKNOWN_LINE


def current_sessions(login, line):
    """Returns (login as the BNG spells it, session) for the sessions of a line that accounting has not ended."""
    query = "SELECT login, id FROM sessions WHERE login = ? AND ? IN (line, x'') AND ended IS NULL ORDER BY rowid DESC LIMIT ?"
    return db.execute(query, (login, line, MAX_SESSIONS)).fetchall()


def by_session(sessions):
    return {selector(login, session) for login, session in sessions if session}


def by_login(login):
    """Selects all lines of a login. FlowHound ignores letter case, and a BNG may not."""
    spellings = [login, login.lower(), *column("SELECT login FROM sessions WHERE login = ?", login)]
    return {selector(spelling) for spelling in spellings}


def wall(incident, login, session):
    """Walls the line that had a session. Returns the BNGs' answers."""
    line = line_of(login, session)
    db.execute("INSERT OR IGNORE INTO lines VALUES (?, ?, ?)", (incident, line, session))
    if line != UNKNOWN_LINE:
        return change("wall", by_session(current_sessions(login, line) + [(login, session)]))
    answers = change("wall", by_session([(login, session)]))
    if is_applied(answers) or needs_retry(answers):
        return answers
    return answers | change("wall", by_login(login))  # nothing tells which session has followed


def release(login, line, named):
    """Releases a line, for which events have named some sessions. Returns the BNGs' answers."""
    sessions = by_session(current_sessions(login, line) + [(login, session) for session in named])
    if line == UNKNOWN_LINE:  # any line may have been walled at its login
        return change("release", sessions | by_login(login))
    answers = change("release", sessions)
    if is_applied(answers) or needs_retry(answers):
        return answers
    return answers | change("release", by_login(login))  # the Start of its session may be late


def conclude(event, action, answers):
    """Logs the answers for one line. Returns whether that line is done."""
    level = logging.INFO if is_applied(answers) or is_offline(answers) else logging.ERROR
    logging.log(level, "incident %s: %s: %s: %s", event["incident"], event["type"], action, sorted(answers, key=str))
    return not needs_retry(answers)


def ignore(event, why):
    logging.info("incident %s: %s ignored: %s", event["incident"], event["type"], why)
    return True


def begin(event):
    """Handles an event that walls. Returns whether it is done."""
    incident, login = event["incident"], event.get("subscriber", "")
    is_proven = event.get("attribution") != "unconfirmed"
    if not is_proven or not 0 < len(login.encode()) <= MAX_ATTRIBUTE:
        return ignore(event, "no confirmed subscriber")
    db.execute("INSERT OR IGNORE INTO incidents VALUES (?, ?, 1, ?)", (incident, login, time.time()))
    if event["type"] == "walled":  # unlike a notice, this can follow a release
        db.execute("UPDATE incidents SET subscriber = ?, open = 1 WHERE id = ?", (login, incident))
    if not column("SELECT 1 FROM incidents WHERE id = ? AND open", incident):
        return ignore(event, "it has ended")
    return conclude(event, "wall", wall(incident, login, session_of(event)))


def end(event):
    """Handles an event that releases. Returns whether it is done."""
    incident = event["incident"]
    row = db.execute("SELECT subscriber, since FROM incidents WHERE id = ?", (incident,)).fetchone()
    login, since = row or (None, None)
    if not login:
        return ignore(event, "it walls nobody")
    warn_if_hidden(event, since)
    db.execute("UPDATE incidents SET open = 0 WHERE id = ?", (incident,))
    if column("SELECT 1 FROM walled WHERE login = ?", login):
        return ignore(event, "another incident walls the subscriber")
    return release_all(event, login)


def release_all(event, login):
    """Releases the lines of all incidents of a login, and then forgets its name. Returns whether that is done."""
    incidents = "SELECT id FROM incidents WHERE subscriber = ? COLLATE NOCASE"
    sessions = defaultdict(list)
    for line, session in db.execute(f"SELECT line, session FROM lines WHERE incident IN ({incidents}) ORDER BY rowid DESC", (login,)):
        sessions[line].append(session)
    done = []
    for line, named in sessions.items():
        answers = release(login, line, named[:MAX_SESSIONS] if any(named) else [session_of(event)])
        done.append(conclude(event, "release", answers))
    if not all(done):
        return False
    db.execute(f"DELETE FROM lines WHERE incident IN ({incidents})", (login,))
    db.execute(f"UPDATE incidents SET subscriber = NULL WHERE id IN ({incidents})", (login,))
    return True


def session_of(event):
    return event.get("session", "").encode()


def warn_if_hidden(event, since):
    has_fallen_silent = event["type"] == "quiet" and event.get("reason") != "cleaned"
    if not has_fallen_silent:
        return
    last_evidence = datetime.fromisoformat(event["time"].replace("Z", "+00:00")).timestamp()
    if last_evidence < since + 300:
        logging.warning("incident %s: no evidence since the garden began. Does it hide the traffic?", event["incident"])


def handle(event_id, event):
    """Returns whether the event is done. After a crash, FlowHound repeats events that later ones have undone."""
    if column("SELECT 1 FROM handled WHERE event = ?", event_id):
        return ignore(event, "it is a repetition")
    if event["type"] in ENDINGS:
        is_done = end(event)
    elif event["type"] in ("walled", *NOTICES):
        is_done = begin(event)
    else:
        is_done = ignore(event, "unknown type")
    if is_done:
        db.execute("INSERT INTO handled VALUES (?, ?)", (event_id, time.time()))
    return is_done


def expire():
    oldest = time.time() - RETENTION
    db.execute("DELETE FROM handled WHERE at < ?", (oldest,))
    db.execute("DELETE FROM sessions WHERE ended < ?", (oldest,))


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
        expire()
        if handle(self.headers["webhook-id"], event):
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
