import '../../samples/locks/locks.test.ts';
