// Runs krabka-format for validate.html. `packaging/build-browser-page` puts this script, its packages and the .wasm
// into the page.

import { Directory, Fd, File, OpenFile, PreopenDirectory, WASI } from '@bjorn3/browser_wasi_shim';
import compressed from 'krabka-format.wasm.gz';

const decompressed = new Blob([compressed]).stream().pipeThrough(new DecompressionStream('gzip'));
const program = new Response(decompressed).arrayBuffer().then(WebAssembly.compile);

/** Collects what the program prints on both streams, in the order of its writes. */
class Printed extends Fd {
  text = '';
  decoder = new TextDecoder();

  fd_write(bytes) {
    this.text += this.decoder.decode(bytes, { stream: true });
    return { ret: 0, nwritten: bytes.length };
  }
}

/** Runs krabka-format over an empty file system. */
async function run(args, input = '') {
  const printed = new Printed();
  const stdin = new OpenFile(new File(new TextEncoder().encode(input)));
  const root = new PreopenDirectory('/', new Map([['tmp', new Directory(new Map())]]));
  const descriptors = [stdin, printed, printed, root];
  const wasi = new WASI(['krabka-format', ...args], [], descriptors, { debug: false });
  const imports = { wasi_snapshot_preview1: wasi.wasiImport };
  const code = wasi.start(await WebAssembly.instantiate(await program, imports));
  return { code, text: printed.text };
}

// A continued line, the end of a line, blanks, a comment, and the parts of a word.
const PART =
  /\\\n|(\n)|([^\S\n]+)|(?<!\S)#.*|'([^']*)'|"((?:\\[^]|[^"\\])*)"|\\([^])|([^\s'"\\]+)/g;

/** Splits text into the words of each line as a shell does. Every quotation mark in the text is closed, since `check` has accepted the text. */
function split(text) {
  const lines = [[]];
  let word;
  for (const [, end, blank, single, double, escaped, plain] of `${text}\n`.matchAll(PART)) {
    const part = single ?? double?.replace(/\\\n|\\([$`"\\])/g, '$1') ?? escaped ?? plain;
    if (part !== undefined) word = (word ?? '') + part;
    if ((end || blank) && word !== undefined) {
      lines.at(-1).push(word);
      word = undefined;
    }
    if (end) lines.push([]);
  }
  return lines.filter((words) => words.length > 0);
}

function show(title, { code, text }) {
  const heading = document.createElement('h2');
  heading.textContent = `${title}: exit code ${code}`;
  const output = document.createElement('pre');
  output.textContent = text;
  document.querySelector('#results').append(heading, output);
}

async function check() {
  const lines = document.querySelector('#lines').value;
  document.querySelector('#results').replaceChildren();
  const checked = await run(['check', '-'], lines);
  show('krabka-format check', checked);
  if (checked.code !== 0) return;
  for (const [index, words] of split(lines).entries()) {
    const flags = words[0] === 'krabka-format' ? words.slice(1) : words;
    const others = flags.filter((flag) => flag !== '--dry-run');
    show(`Dry run ${index + 1}`, await run([...others, '--dry-run']));
  }
}

const button = document.querySelector('#check');
button.addEventListener('click', async () => {
  button.disabled = true;
  await check().catch((error) => document.querySelector('#results').append(`Failed: ${error}`));
  button.disabled = false;
});
document.querySelector('#results').replaceChildren();
