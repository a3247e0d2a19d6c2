import '../../samples/double-entry/books.test.ts';
import '../../samples/feature-flags/flags.test.ts';
import '../../samples/lobby/lobby.test.ts';
import '../../samples/scheduler/scheduler.test.ts';
