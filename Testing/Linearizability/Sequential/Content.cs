using System.Buffers;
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

    private static readonly SearchValues<char> s_separators = SearchValues.Create("\" -_/:.,;#@|=");

    public string Text => field ??= IsPlain ? label : WriteTo(new()).ToString();

    private bool IsPlain => members is null && items is null;

    private bool IsString => IsPlain && label.StartsWith('"');

    private string Label => label;

    private Member[] Members => members ?? [];

    private Content[]? Items => items;

    /// <summary>The topmost parts in which two values differ. The empty path stands for the whole value.</summary>
    public List<Difference> DifferencesFrom(Content other)
    {
        var found = new List<Difference>();
        Compare(this, other, new("", IsPrivate: false), found);
        return found;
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

    private static void Compare(Content one, Content other, Difference place, List<Difference> found)
    {
        if (one.Text == other.Text)
        {
            return;
        }

        if (one.Label != other.Label || one.Members.Length != other.Members.Length || (one.Items is null) != (other.Items is null))
        {
            found.Add(one.IsString && other.IsString ? place with { Aspects = DifferentWords(one.Label, other.Label) } : place);
            return;
        }

        foreach (var (own, others) in one.Members.Zip(other.Members))
        {
            Compare(own.Value, others.Value, new($"{place.Path}.{own.Name}", place.IsPrivate || own.IsPrivate), found);
        }

        var item = place with { Path = place.Path + AnyItem };
        if (one.Items?.Length != other.Items?.Length)
        {
            found.Add(item with { Aspects = Difference.Count });
            return;
        }

        foreach (var (own, others) in (one.Items ?? []).Zip(other.Items ?? []))
        {
            Compare(own, others, item, found);
        }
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
                _ => Path.TrimStart('.'),
            };
    }
}
