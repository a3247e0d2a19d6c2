/** A member of any built version of aeron-ts: `node any-version-main.js <dist> <release> <options as JSON>`. */
const [dist, release, options] = process.argv.slice(2);
const served = await (await import(`${dist}/kit.js`)).serve(release, JSON.parse(options!));
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
