// Says the parts of a bot score.
import { about, second, service } from "./words.js";

// convicting returns the findings of a host that justify a notice.
export const convicting = (h) => h.findings.slice(0, h.convicting ?? 0);

// behaviour names the kind of a part.
export const behaviour = (p) => about(p).title ?? p.kind;

// flow says a flow that the host itself sent, as a log of RADIUS or CGNAT is searched for it.
export const flow = (f) => [second(f.time), f.proto ? `, ${service(f.proto)}` : "", f.src_port ? ` from port ${f.src_port}` : "", f.dst_port ? ` to port ${f.dst_port}` : ""];
