import { configureGlobal } from 'fast-check';

// Loaded before each test file of `npm test`, whose runs repeat: what fails, fails again. Other seeds look for new faults.
configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
