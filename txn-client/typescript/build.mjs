// Compiles the package as an ES module, which Node.js can also `require`.
import { execSync } from "node:child_process";
import { existsSync } from "node:fs";

const run = (command) => execSync(command, { stdio: "inherit" });
const tsc = "node_modules/typescript/bin/tsc";

// `npm install DIRECTORY` builds the package without installing its tools.
if (!existsSync(tsc)) run("npm install --prefix . --global=false --include=dev --ignore-scripts");
run(`node ${tsc}`);
