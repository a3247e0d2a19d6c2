export { TextService as default } from '../cluster/text-service.ts';
