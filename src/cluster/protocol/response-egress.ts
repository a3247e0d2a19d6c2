/** Whether an egress channel has `control-mode=response`. Only the leader that opened such a session can answer it. */
export function isResponseEgress(channel: string): boolean {
  return /[?|]control-mode=response(\||$)/.test(channel);
}
