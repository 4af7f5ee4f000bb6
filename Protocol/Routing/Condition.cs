using System.Globalization;
using System.Text;
using Wetware.Core.Text;

namespace Wetware.Protocol.Routing;

/// <summary>
/// A test that the records of nodes must pass in a query of the routing table, such as <c>cores&gt;=8</c>. If the operand is a number, a
/// label is compared numerically. Everything else is compared in byte order. Immutable.
/// </summary>
public sealed class Condition
{
    private const string NodeNameKey = "name";

    /// <summary>The operators, in the order of <see cref="Routing.Relation"/>.</summary>
    internal static readonly string[] Operators = ["=", "==", "!=", "<", "<=", ">", ">="];

    private readonly byte[] _value;

    /// <summary>Makes a condition.</summary>
    /// <param name="name">A label, <c>name</c>, <c>peer</c>, <c>server</c>, <c>host</c>, or <c>meta</c> for whole labels.</param>
    /// <param name="relation">How to compare.</param>
    /// <param name="value">The operand.</param>
    /// <exception cref="ArgumentException">No record can have such a name or value.</exception>
    public Condition(string name, Relation relation, string value)
    {
        (Name, Relation, Value, _value) = (name, relation, value, Encoding.UTF8.GetBytes(value));
        var (kind, label) = IndexOf(name);
        var (key, isPrefix) = (Encoding.UTF8.GetBytes(label + value), relation is not (Relation.Equal or Relation.NotEqual));
        if ((Enum.IsDefined(relation) ? IndexKey.Reject(kind, key, isPrefix) : "the relation is unknown") is { } reason)
        {
            throw new ArgumentException(reason, nameof(value));
        }

        (Key, Scope) = (IndexKey.Create(kind, key, isPrefix), IndexKey.Create(kind, label, prefix: true));
        IsNodeName = name == NodeNameKey;
        Number = IsLabelName(name) ? ParseNumber(_value) : null;
        var isOrder = relation is Relation.Below or Relation.AtMost or Relation.Above or Relation.AtLeast;
        SpelledNumber = isOrder && Number is null && IsLabelName(name) ? ParseSpelled(value) : null;
    }

    /// <summary>What is compared.</summary>
    public string Name { get; }

    /// <summary>How it is compared.</summary>
    public Relation Relation { get; }

    /// <summary>The operand.</summary>
    public string Value { get; }

    /// <summary>The operand as a key of its index.</summary>
    internal IndexKey Key { get; }

    /// <summary>The prefix of all keys that the condition looks at: the label's name, or the whole index.</summary>
    internal IndexKey Scope { get; }

    /// <summary>The operand, if it is a number for a label.</summary>
    internal decimal? Number { get; }

    /// <summary>
    /// The operand of an inequality, if it is a number such as 1,000 or 1k. Labels that are not numbers are still compared with it as text.
    /// </summary>
    internal decimal? SpelledNumber { get; }

    /// <summary>Whether the short name of a node is compared. It is in no index.</summary>
    internal bool IsNodeName { get; }

    /// <summary>The condition in the syntax of <see cref="QueryParser"/>.</summary>
    public override string ToString() =>
        (Name.All(char.IsAsciiLetterOrDigit) ? Name : Quote(Name)) + Operators[(int)Relation] + Quote(Value);

    /// <summary>Whether a name refers to a label, and not to a built-in field such as the host or the peer.</summary>
    internal static bool IsLabelName(string name) => name != NodeNameKey && IndexOf(name).Label.Length > 0;

    internal static string Quote(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>The number that an operand or a label's value stands for; null if it is none.</summary>
    internal static decimal? ParseNumber(ReadOnlySpan<byte> text) =>
        text is [.., not (byte)'.']
        && decimal.TryParse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var n)
            ? n
            : null;

    /// <summary>Compares one key of a record. For <see cref="Relation.NotEqual"/>, a record passes if none of its keys matches.</summary>
    internal bool Matches(ReadOnlySpan<byte> key)
    {
        if (!key.StartsWith(Scope.Bytes))
        {
            return false;
        }

        var value = key[Scope.Bytes.Length..];
        var order =
            Number is { } number ? ParseNumber(value)?.CompareTo(number)
            : SpelledNumber is { } spelled && ParseNumber(value) is { } label ? label.CompareTo(spelled)
            : value.SequenceCompareTo(_value);
        return Relation switch
        {
            Relation.Like => Number is not null && order is not null ? order == 0 : value.StartsWith(_value),
            Relation.Below => order < 0,
            Relation.AtMost => order <= 0,
            Relation.Above => order > 0,
            Relation.AtLeast => order >= 0,
            _ => value.SequenceEqual(_value),
        };
    }

    private static (IndexKind Kind, string Label) IndexOf(string name) =>
        name.ToUpperInvariant() switch
        {
            "PEER" or "ID" => (IndexKind.Peer, ""),
            "SERVER" => (IndexKind.Server, ""),
            "HOST" => (IndexKind.Host, ""),
            "META" => (IndexKind.Meta, ""),
            _ => (IndexKind.Meta, name + "="),
        };

    private static decimal? ParseSpelled(string text)
    {
        try
        {
            return text is [(>= '0' and <= '9') or '-' or '+', ..] ? NumberText.Whole(text) : null;
        }
        catch (ValueException)
        {
            return null;
        }
    }
}
