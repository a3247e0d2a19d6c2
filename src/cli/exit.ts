/* For `import()`. That of threads/mod.ts would load the chunk of each of its exports, and one of those is the main file of a thread. */
export { exitProcess } from '../threads/mod.ts';
