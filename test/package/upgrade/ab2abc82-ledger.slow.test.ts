import { itUpgrades } from './upgrade.ts';

itUpgrades({ commit: 'ab2abc82', template: 'ledger', active: 'the image' });
