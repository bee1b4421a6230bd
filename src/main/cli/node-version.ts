const required = 24;
const found = Number(process.versions.node.split('.')[0]);

// better-sqlite3 crashes without a message on Node 20, so this module is imported first.
if (found !== required) {
  process.stderr.write(
    `muster needs Node.js ${required}, but was started with ${process.version}. Run it with \`npm exec muster\`, or install Node.js ${required}.\n`,
  );
  process.exit(2);
}
