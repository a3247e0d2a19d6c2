import '../../samples/order-book/order-book.test.ts';
