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

    public string Text => field ??= IsPlain ? label : WriteTo(new()).ToString();

    private bool IsPlain => members is null && items is null;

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
            found.Add(place);
            return;
        }

        foreach (var (own, others) in one.Members.Zip(other.Members))
        {
            Compare(own.Value, others.Value, new($"{place.Path}.{own.Name}", place.IsPrivate || own.IsPrivate), found);
        }

        var item = place with { Path = place.Path + AnyItem };
        if (one.Items?.Length != other.Items?.Length)
        {
            found.Add(item);
            return;
        }

        foreach (var (own, others) in (one.Items ?? []).Zip(other.Items ?? []))
        {
            Compare(own, others, item, found);
        }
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
