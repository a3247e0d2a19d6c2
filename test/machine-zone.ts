/** Runs `action` as on a machine whose variable TZ has this value. */
export function onMachineIn<Result>(zone: string, action: () => Result): Result {
  const before = process.env['TZ'];
  process.env['TZ'] = zone;
  try {
    return action();
  } finally {
    if (before === undefined) {
      delete process.env['TZ'];
    } else {
      process.env['TZ'] = before;
    }
  }
}
