package io.quorate.sql.bind.routine;

import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.resolve.Overloads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// The domains that one overload takes for the arguments of a call. Overload resolution itself sees only base types.
///
/// @param domains the declared oid for each argument in written order, or 0
record DomainArguments(Overloads.Match match, List<Long> domains) {
    static DomainArguments of(
            Overloads.Match match,
            List<Parameter> parameters,
            WrittenArguments written,
            Schema schema) {
        int last = parameters.size() - 1;
        int[] places = match.overload().parameters().places(written, parameters.size());
        List<Long> domains = new ArrayList<>();
        for (int i = 0; i < written.types().size(); i++) {
            long type = parameters.get(places == null ? Math.min(i, last) : places[i]).typeOid();
            domains.add(
                    match.isExpanded() && i >= last
                            ? DeclaredDomains.oidOf(DeclaredDomains.ofElements(type, schema), false)
                            : DeclaredDomains.oidOf(type, schema));
        }
        return new DomainArguments(match, List.copyOf(domains));
    }

    /// Whether both take the same base types, and this one agrees better with the domains of the arguments.
    boolean hides(DomainArguments other, WrittenArguments written, List<Long> given) {
        return match.types().equals(other.match.types())
                && score(written, given) > other.score(written, given);
    }

    /// Unless all arguments match exactly, PostgreSQL takes each as its base type.
    private int score(WrittenArguments written, List<Long> given) {
        boolean isExact =
                domains.equals(given)
                        && IntStream.range(0, domains.size())
                                .allMatch(i ->
                                        match.types().get(i).sameTypeAs(written.types().get(i)));
        return isExact ? Integer.MAX_VALUE : Collections.frequency(domains, 0L);
    }
}
