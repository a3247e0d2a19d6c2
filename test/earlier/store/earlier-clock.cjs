// With `node --require`, the clocks of all threads are 90 minutes behind.
const { now } = Date;
Date.now = () => now() - 90 * 60_000;
