"""What all benchmarks of bench/run share.

A benchmark is a module in bench/benchmarks with a `Benchmark`, and a line in the list of bench/run.

    options     the shared options, and how a benchmark defines one of its own
    run         `Benchmark`, and `Run`, which holds the options, starts the servers and stops them
    systems     Quorate and PostgreSQL, while they run
    clients     pgbench
    tools       Java programs, their libraries from Maven Central, and preloaded C libraries
    processes   programs, ports, CPU time and pauses
    proxy       a delay between nodes
    report      Markdown
"""
