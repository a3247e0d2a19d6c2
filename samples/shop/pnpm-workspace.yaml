# For pnpm, which fails at an install script unless it is listed. esbuild works without its script.
allowBuilds:
  esbuild: false
