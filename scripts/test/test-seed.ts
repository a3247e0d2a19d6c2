// Loaded before each test file of `npm test`, whose runs repeat: what fails, fails again. Other seeds look for new faults.
// fast-check does not load on Node.js 20, so no property test runs there.
if (Number.parseInt(process.versions.node, 10) > 20) {
  const { configureGlobal } = await import('fast-check');
  configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
}

export {};
