package io.quorate.sql.bind.routine;

import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.resolve.Overloads;
import java.util.ArrayList;
import java.util.List;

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
    boolean hides(DomainArguments other, List<Long> given) {
        return match.types().equals(other.match.types()) && score(given) > other.score(given);
    }

    private int score(List<Long> given) {
        int score = 0;
        for (int i = 0; i < domains.size() && i < given.size(); i++) {
            long wanted = domains.get(i);
            score += wanted == 0 ? 1 : wanted == given.get(i) ? 2 : 0;
        }
        return score;
    }
}
