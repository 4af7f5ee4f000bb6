using System.Buffers;
using System.Numerics;
using System.Text;

namespace Wetware.Linearizability.Sequential;

/// <summary>What a value showed at one moment, as a tree. It holds no object of the code under test.</summary>
/// <param name="label">The text of a plain value, or the name of an object's type. It is empty for a collection and a tuple.</param>
/// <param name="members">The parts of an object; null for a plain value.</param>
/// <param name="items">The items of a collection; null for any other value.</param>
internal sealed class Content(string label, Content.Member[]? members = null, Content[]? items = null)
{
    /// <summary>The step of a path that stands for all items of a collection, as in <c>.Lines[].Price</c>.</summary>
    public const string AnyItem = "[]";

    /// <summary>The step of a path that stands for the order of a list, which is random if the list is sorted by a random key.</summary>
    public const string Order = "[order]";

    private const string Separators = "\" -_/:.,;#@|=";

    private static readonly SearchValues<char> s_separators = SearchValues.Create(Separators);

    /// <summary>Whether it is a collection whose items have no order.</summary>
    public bool IsUnordered { get; init; }

    public string Text => field ??= IsPlain ? label : WriteTo(new()).ToString();

    private bool IsPlain => members is null && items is null;

    private bool IsString => IsPlain && label.StartsWith('"');

    private string Label => label;

    private Member[] Members => members ?? [];

    private Content[]? Items => items;

    /// <summary>The topmost parts in which two values differ. The empty path stands for the whole value.</summary>
    /// <param name="other">The other value.</param>
    /// <param name="random">The parts that are known to be random.</param>
    /// <param name="findsOrder">Whether a list may differ in its <see cref="Order"/>, if less of its items differs then.</param>
    public List<Difference> DifferencesFrom(Content other, RandomParts? random = null, bool findsOrder = false)
    {
        var comparison = new Comparison(random, findsOrder);
        comparison.Compare(this, other, new("", IsPrivate: false));
        return comparison.Found;
    }

    /// <summary>The part at a path of members; null if there is none.</summary>
    public Content? Find(ReadOnlySpan<char> path)
    {
        if (path.IsEmpty)
        {
            return this;
        }

        foreach (var member in Members)
        {
            if (path[1..].StartsWith(member.Name) && path[(1 + member.Name.Length)..] is ([] or ['.', ..]) and var rest)
            {
                return member.Value.Find(rest);
            }
        }

        return null;
    }

    /// <summary>A bit for each word that differs, if the strings have the same characters between their words.</summary>
    private static ulong DifferentWords(ReadOnlySpan<char> one, ReadOnlySpan<char> other)
    {
        var words = 0UL;
        for (var word = 1UL; word != Difference.Count; word <<= 1)
        {
            var (end, otherEnd) = (one.IndexOfAny(s_separators), other.IndexOfAny(s_separators));
            if (end < 0 || otherEnd < 0 || one[end] != other[otherEnd])
            {
                return one.IsEmpty && other.IsEmpty ? words : Difference.Value;
            }

            if (!one[..end].SequenceEqual(other[..otherEnd]))
            {
                words |= word;
            }

            one = one[(end + 1)..];
            other = other[(otherEnd + 1)..];
        }

        return Difference.Value;
    }

    private StringBuilder WriteTo(StringBuilder text)
    {
        if (IsPlain)
        {
            return text.Append(label);
        }

        var separator = "";
        text.Append(label).Append(items is null ? '(' : '[');
        foreach (var item in items ?? [])
        {
            item.WriteTo(text.Append(separator));
            separator = ", ";
        }

        foreach (var member in Members)
        {
            member.Value.WriteTo(text.Append(separator));
            separator = ", ";
        }

        return text.Append(items is null ? ')' : ']');
    }

    /// <param name="Name">The field or property.</param>
    /// <param name="Value">Its content.</param>
    /// <param name="IsPrivate">Whether the test's code could not read it.</param>
    public readonly record struct Member(string Name, Content Value, bool IsPrivate);

    /// <param name="Path">The way from the result to the part.</param>
    /// <param name="IsPrivate">Whether that way leads through a private member.</param>
    public readonly record struct Difference(string Path, bool IsPrivate)
    {
        /// <summary>The aspect of a collection that is the number of its items.</summary>
        public const ulong Count = 1UL << 63;

        /// <summary>All other aspects.</summary>
        public const ulong Value = ~Count;

        /// <summary>What differs: <see cref="Count"/>, <see cref="Value"/>, or a bit for each word of a string.</summary>
        public ulong Aspects { get; init; } = Value;

        public bool IsWithin(string path) =>
            Path.StartsWith(path, StringComparison.Ordinal) && (Path.Length == path.Length || Path[path.Length] is '.' or '[');

        public override string ToString() =>
            Path switch
            {
                "" => "the result",
                AnyItem => "the items",
                Order => "the order of the items",
                _ => Path.TrimStart('.'),
            };
    }

    private sealed class Comparison(RandomParts? random, bool findsOrder)
    {
        public List<Difference> Found { get; } = [];

        /// <summary>How much differs, with each aspect of a path counted once.</summary>
        private int Size =>
            Found
                .GroupBy(static part => part.Path, StringComparer.Ordinal)
                .Sum(static same => BitOperations.PopCount(same.Aggregate(0UL, static (all, part) => all | part.Aspects)));

        public void Compare(Content one, Content other, Difference place)
        {
            if (one.Text == other.Text)
            {
                return;
            }

            if (one.Label != other.Label || one.Members.Length != other.Members.Length || (one.Items is null) != (other.Items is null))
            {
                Found.Add(one.IsString && other.IsString ? place with { Aspects = DifferentWords(one.Label, other.Label) } : place);
                return;
            }

            foreach (var (own, others) in one.Members.Zip(other.Members))
            {
                Compare(own.Value, others.Value, new($"{place.Path}.{own.Name}", place.IsPrivate || own.IsPrivate));
            }

            if (one.Items?.Length != other.Items?.Length)
            {
                Found.Add(place with { Path = place.Path + AnyItem, Aspects = Difference.Count });
            }
            else if (one.Items is { } items)
            {
                CompareItems(items, other.Items!, one.IsUnordered && other.IsUnordered, place);
            }
        }

        /// <summary>The plain values within an item, and each word of a string, with the column to which they belong.</summary>
        private static IEnumerable<(Column Column, string Text)> CellsOf(Content part, string path, string position)
        {
            if (part.IsString)
            {
                return part
                    .Label.Split(Separators.ToCharArray())
                    .Select((word, at) => (new Column(path, position, 1UL << Math.Min(at, 62)), word));
            }

            var items = (part.Items ?? []).SelectMany(
                (item, at) => CellsOf(item, path + AnyItem, part.IsUnordered ? position : $"{position} {at}")
            );
            return part
                .Members.SelectMany(member => CellsOf(member.Value, $"{path}.{member.Name}", position))
                .Concat(items)
                .Prepend((new(path, position, Difference.Value), part.Label));
        }

        private void CompareItems(Content[] items, Content[] others, bool isUnordered, Difference place)
        {
            var (item, order) = (place with { Path = place.Path + AnyItem }, place with { Path = place.Path + Order });
            var inOrder = ComparePairs(items, others, item);
            var isShuffled = isUnordered || random?.HasRandomOrder(order.Path) == true;
            if (inOrder.Found is [] || items.Length < 2 || !(isShuffled || findsOrder))
            {
                Found.AddRange(inOrder.Found);
                return;
            }

            var (sorted, sortedOthers) = SortByCommonParts(items, others, item.Path);
            var aligned = ComparePairs(sorted, sortedOthers, item);
            if (!isShuffled && aligned.Size >= inOrder.Size)
            {
                Found.AddRange(inOrder.Found);
                return;
            }

            Found.AddRange(isUnordered ? aligned.Found : [order, .. aligned.Found]);
        }

        private Comparison ComparePairs(Content[] items, Content[] others, Difference item)
        {
            var pairs = new Comparison(random, findsOrder);
            foreach (var (own, other) in items.Zip(others))
            {
                pairs.Compare(own, other, item);
            }

            return pairs;
        }

        /// <summary>
        /// Sorts two collections by the columns that have the same values in both. One run gives the parcels {a: 1, b: 2} and another
        /// {c: 2, d: 1}. Sorted by their random keys, the numbers would seem random too. Sorted by the numbers, only the keys differ.
        /// </summary>
        private (Content[] Items, Content[] Others) SortByCommonParts(Content[] items, Content[] others, string path)
        {
            var (rows, otherRows) = (RowsOf(items), RowsOf(others));
            var common = rows.SelectMany(static row => row.Select(static cells => cells.Key))
                .Distinct()
                .Where(column => random?.Explains(new(column.Path, IsPrivate: false) { Aspects = column.Aspects }) != true)
                .Where(column => ValuesOf(rows, column).SequenceEqual(ValuesOf(otherRows, column), StringComparer.Ordinal))
                .ToArray();
            return (Sort(items, rows), Sort(others, otherRows));

            ILookup<Column, string>[] RowsOf(Content[] all) =>
                Array.ConvertAll(all, one => CellsOf(one, path, "").ToLookup(static cell => cell.Column, static cell => cell.Text));

            Content[] Sort(Content[] all, ILookup<Column, string>[] cells) =>
                [
                    .. all.Zip(cells)
                        .OrderBy(one => string.Join('\0', common.Select(column => TextOf(one.Second, column))), StringComparer.Ordinal)
                        .Select(static one => one.First),
                ];

            static IEnumerable<string> ValuesOf(ILookup<Column, string>[] cells, Column column) =>
                cells.Select(row => TextOf(row, column)).Order(StringComparer.Ordinal);

            static string TextOf(ILookup<Column, string> row, Column column) => string.Join(' ', row[column].Order(StringComparer.Ordinal));
        }

        /// <param name="Path">The way to a part of each item.</param>
        /// <param name="Position">Its indexes in the lists on that way.</param>
        /// <param name="Aspects">The whole part, or one word.</param>
        private readonly record struct Column(string Path, string Position, ulong Aspects);
    }
}
