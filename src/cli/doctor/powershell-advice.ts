import type { Finding } from './facts.ts';

const HOSTS = '$env:SystemRoot\\System32\\drivers\\etc\\hosts';
const EQUIVALENTS: readonly (readonly [unix: RegExp, powerShell: string])[] = [
  [/^echo (".*") \| sudo tee -a \/etc\/hosts {3}#/, `Add-Content ${HOSTS} $1   # as administrator;`],
  [/^grep -n (".*") \/etc\/hosts/, `Select-String $1 ${HOSTS}`],
  [/^cat \/etc\/resolv\.conf|^ip address/, 'ipconfig /all'],
  [/^sudo ss -lunp 'sport = (:\d+)'/, 'netstat -ano | findstr $1'],
  [/^type -a node/, 'where.exe node'],
  [/^df -h .* {3}#/, 'Get-PSDrive -PSProvider FileSystem   #'],
];
const WITHOUT_EQUIVALENT = /^(sudo|kill|top|ulimit) /;

/** Adapts a finding to a machine without Unix tools. */
export function forPowerShell({ advice = '', ...finding }: Finding): Finding {
  const adapted = EQUIVALENTS.reduce((text, [unix, powerShell]) => text.replace(unix, powerShell), advice);
  return adapted === '' || WITHOUT_EQUIVALENT.test(adapted) ? finding : { ...finding, advice: adapted };
}
