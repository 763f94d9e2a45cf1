// Compiles the package as an ES module and as CommonJS.
import { execSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";

const run = (command) => execSync(command, { stdio: "inherit" });
const tsc = "node_modules/typescript/bin/tsc";

// `npm install DIRECTORY` builds the package without installing its tools.
if (!existsSync(tsc)) run("npm install --prefix . --global=false --include=dev --ignore-scripts");
run(`node ${tsc}`);
run(`node ${tsc} --noCheck --module commonjs --moduleResolution node10 --outDir dist/cjs`);
writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');
