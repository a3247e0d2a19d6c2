/** A member of any built version: `node member-main.js <dist> <release or module of a ClusteredService> <options as JSON>`. */
const [dist, service, given] = process.argv.slice(2);
const options = JSON.parse(given!);
const member = service!.endsWith('.release')
  ? await (await import(`${dist}/kit.js`)).serve(service, options)
  : await (await import(`${dist}/index.js`)).serveMember({ ...options, service });
console.log(`started with ${member.aeronDirectoryName}`);
await member.closed;
