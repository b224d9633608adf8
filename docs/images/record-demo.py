#!/usr/bin/env python3
"""Runs `paxtor demo` and writes what it prints as an animated picture: docs/images/demo.svg.

    docs/images/record-demo.py                 builds and runs the demo
    docs/images/record-demo.py PROGRAM demo    runs a program that is already built

Pauses of more than 1.2 s are cut to that length. The times that the demo prints stay.
"""
import html
import itertools
import os
import pathlib
import pty
import re
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
DEMO = ["dotnet", "run", "--project", str(HERE.parent.parent / "src" / "Paxtor.Cli"), "-c", "Release", "--", "demo"]
FIRST_LINE = "Paxtor:"
LONGEST_PAUSE, SHORTEST_PAUSE = 1.2, 0.12
COLUMNS, COLUMN, LINE, MARGIN = 100, 7.5, 19, 18

# The colours of a terminal, as classes of the style below.
CLASSES = {"1": "bold", "31;1": "red", "32": "green", "36": "blue", "90": "grey"}
STYLE = """
text { font: 12.5px ui-monospace, SFMono-Regular, Menlo, Consolas, "DejaVu Sans Mono", monospace; white-space: pre }
text { fill: #1f2328; animation: show 1ms both }
rect { fill: #f6f8fa }
.bold, .red { font-weight: 600 }
.red { fill: #cf222e }
.green { fill: #1a7f37 }
.blue { fill: #0969da }
.grey { fill: #59636e }
@media (prefers-color-scheme: dark) {
  text { fill: #e6edf3 }
  rect { fill: #151b23 }
  .red { fill: #ff7b72 }
  .green { fill: #3fb950 }
  .blue { fill: #58a6ff }
  .grey { fill: #9198a1 }
}
@keyframes show { from { opacity: 0.25 } }
@media (prefers-reduced-motion: reduce) { text { animation: none } }
"""


def record(command):
    """Runs the command in a terminal, so that it prints colours. Returns (seconds, line) for each line."""
    lines, rest = [], b""
    pid, terminal = pty.fork()
    if pid == 0:
        os.execvp(command[0], command)
    while True:
        try:
            read = os.read(terminal, 65536)
        except OSError:  # The program has ended, and so has its terminal.
            break
        *whole, rest = (rest + read).split(b"\n")
        lines += [(time.monotonic(), line.decode().rstrip("\r")) for line in whole]
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    if code != 0:
        sys.exit(f"{' '.join(command)} ended with exit code {code}:\n" + "\n".join(line for _, line in lines[-20:]))
    return lines


def paint(line):
    """Returns a line as a list of (character, class)."""
    painted, kind = [], ""
    for part in re.split(r"(\x1b\[[0-9;]*m)", line):
        if part.startswith("\x1b"):
            kind = CLASSES.get(part[2:-1], "")
        else:
            painted += [(character, kind) for character in part]
    return painted


def spans(row):
    """Returns a row as SVG, one span for each colour."""
    for kind, group in itertools.groupby(row, lambda painted: painted[1]):
        text = html.escape("".join(character for character, _ in group))
        yield f'<tspan class="{kind}">{text}</tspan>' if kind else text


def draw(lines):
    """Returns the picture. Each row lights up at its time."""
    shown = [(0, paint("\x1b[1m$ paxtor demo"))]
    now, before = 0.6, lines[0][0]
    for at, line in lines:
        now += min(max(at - before, SHORTEST_PAUSE), LONGEST_PAUSE)
        before = at
        shown.append((now, paint(line)))
    width, height = round(COLUMNS * COLUMN + 2 * MARGIN), len(shown) * LINE + 2 * MARGIN
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" role="img">',
        "<!-- Written by docs/images/record-demo.py -->",
        f"<title>The output of paxtor demo</title>\n<style>{STYLE}</style>",
        '<rect width="100%" height="100%" rx="8"/>',
        *(f'<text x="{MARGIN}" y="{MARGIN + LINE * i + 13}" xml:space="preserve" '
          f'style="animation-delay:{at:.2f}s">{"".join(spans(row))}</text>' for i, (at, row) in enumerate(shown)),
        "</svg>\n"])


if __name__ == "__main__":
    printed = record(sys.argv[1:] or DEMO)
    first = next(i for i, (_, line) in enumerate(printed) if FIRST_LINE in line)  # The build may have printed before.
    (HERE / "demo.svg").write_text(draw(printed[first:]), encoding="utf-8")
