export const members = ['localhost:9000', 'localhost:9010', 'localhost:9020'];
