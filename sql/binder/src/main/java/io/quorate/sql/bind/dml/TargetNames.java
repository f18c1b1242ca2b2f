package io.quorate.sql.bind.dml;

import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.RangeTable;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.stored.RangeEntry;
import io.quorate.sql.stored.Resolution;
import io.quorate.sql.stored.Sources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The names by which a change knows its target. In a routine's bound body they are those that the relation had when the
/// body was defined, as [RangeTable] restores them for FROM.
///
/// @param name of the target in the statement
public record TargetNames(Binding binding, QualifiedName name, Target target) {
    /// Records the target of a body that is being stored or shown. Call it before the other methods.
    public void record(@Nullable Name alias) {
        binding.record(found -> {
            Scope.Table table =
                    restored(
                                    alias == null
                                            ? null
                                            : new TableExpression.TableAlias(alias, List.of()),
                                    false)
                            .tables()
                            .getFirst();
            found.relation(name, target.named());
            found.entry(name, entryOf(table));
        });
    }

    /// As [Target#item]. The reads of a view are tracked for [ChangePolicies].
    public FromBinder.Item item(TableExpression.@Nullable TableAlias alias, boolean withKey) {
        FromBinder.Item item = restored(alias, withKey);
        Resolution resolution = binding.resolution();
        if (resolution != null) {
            return RangeTable.withOrigins(item, resolution.entryOf(name), true);
        }
        return target.named() instanceof ViewDescriptor
                ? RangeTable.withOrigins(item, entryOf(item.tables().getFirst()), true)
                : item;
    }

    /// The row that was to be inserted.
    public FromBinder.Item excluded(DataStatement.OnConflict clause) {
        FromBinder.Item item =
                item(
                        new TableExpression.TableAlias(
                                new Name("excluded", clause.position()), List.of()),
                        false);
        // It is not stored, so it has no version.
        Scope.Table table = item.tables().getFirst();
        item =
                item.withNames(
                        List.of(
                                table.withHidden(
                                        table.hidden().stream()
                                                .filter(column -> column.number() >= 0)
                                                .toList())),
                        item.columns());
        Resolution resolution = binding.resolution();
        if (resolution == null) {
            return item;
        }
        RangeEntry entry = entryOf(item.tables().getFirst());
        resolution.entry(clause, entry);
        return RangeTable.withOrigins(item, entry, true);
    }

    /// Where a column that is written to stands among the target's current columns.
    public int ordinal(DataStatement.Target written) {
        StoredQuery.Source source = binding.source(BoundSql.id(name));
        int index =
                source == null
                        ? target.ordinal(written)
                        : source.columns().stream()
                                .map(StoredQuery.SourceColumn::name)
                                .toList()
                                .indexOf(written.column().text());
        int ordinal = source == null ? index : Sources.positions(source, target.named())[index];
        binding.record(found -> {
            new RangeEntry.Origin(found.entryOf(name), index).use();
            found.writtenColumn(written, target.columns().get(ordinal).name());
        });
        return ordinal;
    }

    private FromBinder.Item restored(TableExpression.@Nullable TableAlias alias, boolean withKey) {
        FromBinder from = new FromBinder(binding, new QueryBinder(binding));
        return RangeTable.restored(
                binding,
                new TableExpression.TableReference(name, false, alias, null, name.position()),
                target.named(),
                current -> target.item(from, current.alias(), withKey));
    }

    static RangeEntry entryOf(Scope.Table table) {
        return new RangeEntry(
                table.alias(), table.columns().stream().map(Scope.Column::resolved).toList());
    }
}
