import '../../samples/help-desk/help-desk.test.ts';
