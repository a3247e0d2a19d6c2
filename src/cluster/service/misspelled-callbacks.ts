import { editDistance } from '../../agrona/internal.ts';
import type { ClusteredService } from './api/clustered-service.ts';

const OPTIONAL_CALLBACKS: ReadonlyArray<keyof ClusteredService> = [
  ...(['onStart', 'onSessionOpen', 'onSessionClose', 'onTimerEvent', 'onTakeSnapshot', 'onRoleChange'] as const),
  ...(['onTerminate', 'onNewLeadershipTermEvent', 'doBackgroundWork'] as const),
];

/** Returns a warning for each method that resembles a callback which the service lacks. Both languages accept such a method. */
export function misspelledCallbacks(service: ClusteredService | undefined): string[] {
  const missing = OPTIONAL_CALLBACKS.filter((callback) => service?.[callback] === undefined);
  return [...methodsOf(service)].flatMap((method) => {
    const meant = missing.find((callback) => resembles(method, callback));
    return meant === undefined || OPTIONAL_CALLBACKS.includes(method as never) || method === 'onSessionMessage'
      ? []
      : `the service has a method ${method}, which the cluster never calls; did you mean ${meant}?`;
  });
}

function methodsOf(service: object | undefined): Set<string> {
  const names = new Set<string>();
  for (let each = service; each !== undefined && each !== null; each = Object.getPrototypeOf(each)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(each))) {
      if (typeof value === 'function' && /^(on|do)/i.test(name)) {
        names.add(name);
      }
    }
  }
  return names;
}

/** Whether it has a typo, or omits words, as `onTimer` and `onSnapshot` do. */
function resembles(method: string, callback: string): boolean {
  const [words, wanted] = [method, callback].map((name) => name.split(/(?=[A-Z])/)) as [string[], string[]];
  const isShortened = words.length > 1 && words.every((word) => wanted.includes(word));
  return (
    (isShortened && !/^on(Event|Session|Change)$/.test(method)) ||
    editDistance(method.toLowerCase(), callback.toLowerCase()) <= 2
  );
}
