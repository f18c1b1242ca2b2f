"""Builds what a benchmark needs beside the servers. Results are kept in target/bench, by the checksum of their sources."""

import functools
import hashlib
import os
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from .processes import CHECKOUT, execute, progress

CACHE = CHECKOUT / "target/bench"
# A client's optimizing compiler would take the servers' processors.
CLIENT_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmn64m", "-Duser.timezone=UTC", "-Dstdout.encoding=UTF-8",
              "--enable-native-access=ALL-UNNAMED"]


@functools.cache
def jdk() -> Path:
    """Returns the JDK that the checkout's launcher would use."""
    return Path(execute(["bash", "-c", 'checkout=$0 && . "$0/.mvn/jdk.sh" && provide_jdk && echo "$JAVA_HOME"', CHECKOUT]).strip())


def maven(folder: Path, *arguments: str) -> None:
    execute(["mvn", "-B", "-ntp", "-q", *arguments], environment={"JAVA_HOME": str(jdk())}, folder=folder)


def libraries(pom: Path = CHECKOUT / "bench/pom.xml") -> list[Path]:
    """Returns the jars of the dependencies of a pom that is no module of the build."""
    folder = cached("libraries", [pom, CHECKOUT / "pom.xml"], lambda target: maven(
        pom.parent, "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies", "-f", str(pom),
        "-DincludeScope=runtime", f"-DoutputDirectory={target}"))
    return sorted(folder.glob("*.jar"))


def java_command(sources: Sequence[Path], jars: Sequence[Path], jvm: Sequence[str] = CLIENT_JVM) -> list[str]:
    """Compiles the sources, and returns the command that runs a class of theirs, up to its name."""
    class_path = os.pathsep.join(map(str, jars))
    classes = cached("classes", sources, lambda target: execute(
        [jdk() / "bin/javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", class_path, "-d", target, *sources]))
    return [str(jdk() / "bin/java"), *jvm, "-cp", f"{classes}{os.pathsep}{class_path}"]


def properties(**values: object) -> list[str]:
    """Returns the system properties that bench/application/Settings.java reads. A list has commas between its values."""
    return [f"-Dbench.{name}={','.join(map(str, value)) if isinstance(value, list) else value}" for name, value in values.items()]


def preload(source: Path, folder: Path) -> dict[str, str]:
    """Compiles a C file into a folder that PostgreSQL's user can read, and returns the environment that preloads it."""
    library = folder / f"{source.stem}.so"
    execute(["cc", "-O2", "-shared", "-fPIC", "-o", library, source, "-ldl"])
    return {"LD_PRELOAD": str(library)}


def cached(name: str, sources: Sequence[Path], fill: Callable[[Path], object]) -> Path:
    """Returns the folder that `fill` has filled, in this run or in an earlier one with the same name and sources."""
    checksum = hashlib.sha256(b"".join(source.read_bytes() for source in sources)).hexdigest()
    folder = CACHE / f"{name}-{checksum[:12]}"
    if not folder.exists():
        progress(f"Making {folder}")
        CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE) as staged:
            target = Path(staged, name)
            target.mkdir()
            fill(target)
            target.rename(folder)
    return folder
