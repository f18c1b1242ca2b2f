package io.quorate.common.internal;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map: a weight-balanced tree whose changes copy one path and share the rest.
///
/// [#changesSince] skips the subtrees that two maps share, so comparing two versions costs what changed between them.
/// Libraries of persistent collections do not offer that, since they hide their nodes.
public final class PersistentTreeMap<K extends Comparable<K>, V> extends AbstractMap<K, V> {
    /// A subtree is at most this many times as heavy as its sibling.
    private static final int IMBALANCE_MAX = 3;

    /// An inner grandchild that is this many times as heavy as the outer one needs a double rotation.
    private static final int DOUBLE_ROTATION_RATIO = 2;

    private final @Nullable Node<K, V> root;

    /// A key whose value differs between two maps.
    ///
    /// @param before null if the key is new
    /// @param after null if the key is gone
    public record Change<K, V>(K key, @Nullable V before, @Nullable V after) {}

    private static final class Node<K, V> {
        final K key;
        final V value;
        final @Nullable Node<K, V> left;
        final @Nullable Node<K, V> right;
        final int size;

        Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            this.size = 1 + sizeOf(left) + sizeOf(right);
        }

        /// This entry with other subtrees; this very node if they are the same.
        Node<K, V> over(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
            return newLeft == left && newRight == right
                    ? this
                    : new Node<>(key, value, newLeft, newRight);
        }
    }

    private PersistentTreeMap(@Nullable Node<K, V> root) {
        this.root = root;
    }

    public static <K extends Comparable<K>, V> PersistentTreeMap<K, V> empty() {
        return new PersistentTreeMap<>(null);
    }

    @Override
    public int size() {
        return sizeOf(root);
    }

    @Override
    @SuppressWarnings("unchecked") // As in TreeMap, a key of another type fails in the comparison.
    public @Nullable V get(Object key) {
        K wanted = (K) key;
        Node<K, V> node = root;
        while (node != null) {
            int order = wanted.compareTo(node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    /// The keys from `first` on, for as long as they pass the test.
    public List<K> keysFrom(K first, Predicate<K> isInRange) {
        List<K> keys = new ArrayList<>();
        for (Iterator<Entry<K, V>> entries = entriesFrom(first, true); entries.hasNext(); ) {
            K key = entries.next().getKey();
            if (!isInRange.test(key)) {
                break;
            }
            keys.add(key);
        }
        return keys;
    }

    /// The entries after a key, in order. Its steps compare no keys.
    ///
    /// @param isInclusive whether the key's own entry counts
    public Iterator<Entry<K, V>> entriesFrom(K key, boolean isInclusive) {
        Cursor<K, V> cursor = new Cursor<>(root);
        while (cursor.subtree != null) {
            int order = key.compareTo(cursor.subtree.key);
            if (order < 0 || (order == 0 && isInclusive)) {
                cursor.descend();
            } else {
                cursor.subtree = cursor.subtree.right;
            }
        }
        return new Entries<>(cursor);
    }

    /// The last entry before a key; the last of all if the key is null.
    ///
    /// @param isInclusive whether the key's own entry counts
    public @Nullable Entry<K, V> entryBefore(@Nullable K key, boolean isInclusive) {
        Node<K, V> found = null;
        Node<K, V> node = root;
        while (node != null) {
            int order = key == null ? 1 : key.compareTo(node.key);
            if (order > 0 || (order == 0 && isInclusive)) {
                found = node;
                node = node.right;
            } else {
                node = node.left;
            }
        }
        return found == null ? null : Map.entry(found.key, found.value);
    }

    /// This map itself if it has that very value already.
    public PersistentTreeMap<K, V> with(K key, V value) {
        return withRoot(insert(root, key, value));
    }

    /// This map itself if it lacks the key.
    public PersistentTreeMap<K, V> without(K key) {
        return withRoot(delete(root, key));
    }

    private PersistentTreeMap<K, V> withRoot(@Nullable Node<K, V> newRoot) {
        return newRoot == root ? this : new PersistentTreeMap<>(newRoot);
    }

    /// The entries of both; those of `others` win. Costs as much as the smaller map is large.
    public PersistentTreeMap<K, V> and(PersistentTreeMap<K, V> others) {
        boolean isLarger = size() >= others.size();
        PersistentTreeMap<K, V> all = isLarger ? this : others;
        for (Entry<K, V> entry : (isLarger ? others : this).entrySet()) {
            if (isLarger || !others.containsKey(entry.getKey())) {
                all = all.with(entry.getKey(), entry.getValue());
            }
        }
        return all;
    }

    /// The keys, in order, whose values are not the same objects as in another map.
    public List<Change<K, V>> changesSince(PersistentTreeMap<K, V> earlier) {
        if (root == earlier.root) {
            return List.of();
        }
        List<Change<K, V>> changes = new ArrayList<>();
        Cursor<K, V> before = new Cursor<>(earlier.root);
        Cursor<K, V> after = new Cursor<>(root);
        while (true) {
            while (before.subtree != after.subtree) {
                (sizeOf(before.subtree) > sizeOf(after.subtree) ? before : after).descend();
            }
            before.subtree = null;
            after.subtree = null;
            Node<K, V> was = before.ancestors.peek();
            Node<K, V> is = after.ancestors.peek();
            if (was == null && is == null) {
                return changes;
            }
            int order = was == null ? 1 : is == null ? -1 : was.key.compareTo(is.key);
            Node<K, V> old = order <= 0 ? before.take() : null;
            Node<K, V> now = order >= 0 ? after.take() : null;
            if (old == null || now == null || old.value != now.value) {
                changes.add(
                        new Change<>(
                                Objects.requireNonNullElse(old, now).key,
                                old == null ? null : old.value,
                                now == null ? null : now.value));
            }
        }
    }

    /// What is left of a walk in key order: all of `subtree`, then each ancestor with its right subtree.
    private static final class Cursor<K, V> {
        final ArrayDeque<Node<K, V>> ancestors = new ArrayDeque<>();
        @Nullable Node<K, V> subtree;

        Cursor(@Nullable Node<K, V> root) {
            subtree = root;
        }

        void descend() {
            Node<K, V> node = Objects.requireNonNull(subtree);
            ancestors.push(node);
            subtree = node.left;
        }

        /// The next ancestor, once the subtree before it is done.
        Node<K, V> take() {
            Node<K, V> node = ancestors.pop();
            subtree = node.right;
            return node;
        }
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return sizeOf(root);
            }

            @Override
            public Iterator<Entry<K, V>> iterator() {
                return new Entries<>(new Cursor<>(root));
            }
        };
    }

    private record Entries<K, V>(Cursor<K, V> cursor) implements Iterator<Entry<K, V>> {
        @Override
        public boolean hasNext() {
            return cursor.subtree != null || !cursor.ancestors.isEmpty();
        }

        @Override
        public Entry<K, V> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            while (cursor.subtree != null) {
                cursor.descend();
            }
            Node<K, V> node = cursor.take();
            return Map.entry(node.key, node.value);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // As in TreeMap, keys of another type fail in the comparison.
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof PersistentTreeMap<?, ?> map)) {
            return super.equals(other);
        }
        return size() == map.size()
                && changesSince((PersistentTreeMap<K, V>) map).stream()
                        .allMatch(change -> Objects.equals(change.before(), change.after()));
    }

    @Override
    public int hashCode() {
        return entrySet().hashCode();
    }

    private Node<K, V> insert(@Nullable Node<K, V> node, K key, V value) {
        if (node == null) {
            return new Node<>(key, value, null, null);
        }
        int order = key.compareTo(node.key);
        if (order == 0) {
            return value == node.value ? node : new Node<>(key, value, node.left, node.right);
        }
        return order < 0
                ? balanced(node, insert(node.left, key, value), node.right)
                : balanced(node, node.left, insert(node.right, key, value));
    }

    private @Nullable Node<K, V> delete(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.key);
        if (order != 0) {
            return order < 0
                    ? balanced(node, delete(node.left, key), node.right)
                    : balanced(node, node.left, delete(node.right, key));
        }
        Node<K, V> successor = node.right;
        if (successor == null) {
            return node.left;
        }
        while (successor.left != null) {
            successor = successor.left;
        }
        return balanced(successor, node.left, delete(node.right, successor.key));
    }

    /// The entry of `middle` between two subtrees that were balanced before one of them gained or lost an entry.
    private Node<K, V> balanced(
            Node<K, V> middle, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (right != null && weightOf(right) > IMBALANCE_MAX * weightOf(left)) {
            Node<K, V> inner = right.left;
            return inner == null || weightOf(inner) < DOUBLE_ROTATION_RATIO * weightOf(right.right)
                    ? right.over(middle.over(left, inner), right.right)
                    : inner.over(
                            middle.over(left, inner.left), right.over(inner.right, right.right));
        }
        if (left != null && weightOf(left) > IMBALANCE_MAX * weightOf(right)) {
            Node<K, V> inner = left.right;
            return inner == null || weightOf(inner) < DOUBLE_ROTATION_RATIO * weightOf(left.left)
                    ? left.over(left.left, middle.over(inner, right))
                    : inner.over(left.over(left.left, inner.left), middle.over(inner.right, right));
        }
        return middle.over(left, right);
    }

    private static int weightOf(@Nullable Node<?, ?> node) {
        return sizeOf(node) + 1;
    }

    private static int sizeOf(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }
}
