"""The steps and options of the benchmark."""

from pathlib import Path

from harness.options import Option, at_least, existing_path, optional

BESIDE_TRAFFIC = ("kill", "away", "rebuild", "join", "decommission", "index", "analyze", "backup", "incremental", "restore",
                  "delete", "space")
STEPS = ("idle", *BESIDE_TRAFFIC, "check")
NEEDS = {"decommission": "join", "incremental": "backup", "restore": "backup", "space": "delete"}

REGIONS = Option("--regions", at_least(1), "N", "splits `item` evenly into this many regions")
AWAY = Option("--away", at_least(1), "SECONDS", "for how long the step `away` stops its node")
RESULTS = Option("--results", optional(Path), "FILE", "writes the figures there as JSON, after each step")
SMALLER = Option("--smaller", optional(existing_path), "FILE", "the results of a run at a smaller scale, to judge the growth")
