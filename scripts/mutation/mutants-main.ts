/*
 *     npm run mutants [-- ...]          plants the bugs of test/mutants: see written-mutants.ts
 *     npm run mutants -- random [...]   plants small changes that a seed draws: see random-mutants.ts
 */
await (process.argv[2] === 'random' ? import('./random-mutants.ts') : import('./written-mutants.ts'));
