/** Exits while V8 compiles in the background, and byte arrays have used up the room until the next garbage collection. */
import { exitProcess } from '../../src/threads/exit.ts';

const functions = Array.from({ length: 40 }, (_, id) => {
  const unused = `a.x${id} = a.y + a.z();`.repeat(1500);
  return new Function('a', `if (a) { ${unused} } for (let i = 0; i < 50000; i++);`);
});
for (const each of functions) {
  each();
  each();
}
const buffers = Array.from({ length: 4 }, () => new ArrayBuffer(2 ** 28));
process.exitCode = buffers.length;
exitProcess(process.argv[2] === undefined ? undefined : Number(process.argv[2]));
