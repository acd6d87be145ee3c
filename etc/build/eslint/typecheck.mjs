/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

// Checks browser scripts against their JSDoc types: those that are given as arguments, or else all of them.
// JavaScriptLintTest runs it in the repository's root.
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import ts from 'typescript';

const SHARED = 'bundles/api/webui/src/main/resources/org/pinion/api/webui/pages';
// Unknown names, modules and exports are reported in exempt scripts too.
const UNRESOLVED = new Set([2304, 2305, 2307, 2459, 2552, 2724]);

const exempt = new Set(readFileSync('etc/build/typecheck-exempt.txt', 'utf8').split(/\r?\n/).map((line) => resolve(line)));
const all = () => ts.sys.readDirectory('.', ['.js'], ['**/target'], ['bundles/**/src/main/resources', 'itests/**/src/main/resources', 'karaf-assembly/**/src/main/resources']);
const files = (process.argv.length > 2 ? process.argv.slice(2) : all()).map((file) => resolve(file));

const program = ts.createProgram(files, {
  allowJs: true,
  checkJs: true,
  strict: true,
  useUnknownInCatchVariables: false,
  noEmit: true,
  skipLibCheck: true,
  types: [],
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.ES2022,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  // A peer serves each bundle's OSGI-INF/console as a folder beside the shared modules.
  rootDirs: [resolve(SHARED), ...new Set(files.map((file) => dirname(dirname(file))).filter((folder) => folder.endsWith('OSGI-INF')))],
});
const findings = [
  ...program.getOptionsDiagnostics(),
  ...program.getSyntacticDiagnostics(),
  ...files.flatMap((file) => program.getSemanticDiagnostics(program.getSourceFile(file)).filter(({ code }) => !exempt.has(file) || UNRESOLVED.has(code))),
];
process.stdout.write(ts.formatDiagnostics(findings, ts.createCompilerHost({})));
console.log(`${findings.length} findings in ${files.length} scripts`);
process.exitCode = findings.length > 0 || files.length === 0 ? 1 : 0;
