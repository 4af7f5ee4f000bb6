using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Core;

namespace Wetware.Crawler.Pages;

/// <summary>A tag in a page's text. An attribute is decoded only when it is asked for.</summary>
internal readonly ref struct HtmlTag
{
    // Sets of characters below 64, as bit masks. Names are too short for a vectorized search to be faster.
    private const ulong White = (1UL << ' ') | (1UL << '\t') | (1UL << '\n') | (1UL << '\f') | (1UL << '\r');
    private const ulong UnquotedEnd = White | (1UL << '>');
    private const ulong NameEnd = UnquotedEnd | (1UL << '/');
    private const ulong AttributeNameEnd = NameEnd | (1UL << '=');

    private readonly ReadOnlySpan<char> _attributes;

    /// <summary>Reads the tag whose name is at the start of the text.</summary>
    public HtmlTag(ReadOnlySpan<char> text)
    {
        Invariant.Check(char.IsAsciiLetter(text[0]));
        var at = Find(text, 0, NameEnd);
        Name = text[..at];
        var end = at;
        while (NextAttribute(text, ref at, out _, out _))
        {
            end = at;
        }

        _attributes = text[Name.Length..end];
        ClosesItself = at > end && text[at - 1] == '/';
        Length = at < text.Length ? at + 1 : 0;
    }

    public ReadOnlySpan<char> Name { get; }

    /// <summary>
    /// The number of characters from the start of the name up to and including the closing bracket; 0 if the text ends inside the tag.
    /// </summary>
    public int Length { get; }

    public bool ClosesItself { get; }

    /// <summary>The first value of an attribute; null if the tag does not have it.</summary>
    public string? this[string attribute] => TryFind(attribute, out _, out var value) ? HtmlText.Decode(value, isAttribute: true) : null;

    /// <summary>Finds the first attribute with a name.</summary>
    /// <param name="attribute">The name.</param>
    /// <param name="whole">Its text from the name to the closing quote.</param>
    /// <param name="raw">Its value as it is written.</param>
    public bool TryFind(string attribute, out ReadOnlySpan<char> whole, out ReadOnlySpan<char> raw)
    {
        var at = 0;
        while (NextAttribute(_attributes, ref at, out var name, out var value))
        {
            if (Ascii.EqualsIgnoreCase(_attributes[name], attribute))
            {
                whole = _attributes[name.Start..at];
                raw = _attributes[value];
                return true;
            }
        }

        whole = raw = [];
        return false;
    }

    public bool Is(string name) => Name.Length == name.Length && Ascii.EqualsIgnoreCase(Name, name);

    public bool IsAny(string[] names)
    {
        foreach (var name in names)
        {
            if (Is(name))
            {
                return true;
            }
        }

        return false;
    }

    public bool Has(string attribute, string value) => value.Equals(this[attribute], StringComparison.OrdinalIgnoreCase);

    /// <summary>The name in lower case, in the buffer; empty if it is longer than the buffer or not ASCII.</summary>
    public ReadOnlySpan<char> LowerName(Span<char> buffer) =>
        Ascii.ToLower(Name, buffer, out var length) == OperationStatus.Done ? buffer[..length] : [];

    private static bool NextAttribute(ReadOnlySpan<char> text, ref int at, out Range name, out Range value)
    {
        (name, value) = (default, default);
        while (at < text.Length && (IsWhite(text[at]) || text[at] == '/'))
        {
            at++;
        }

        if (at == text.Length || text[at] == '>')
        {
            return false;
        }

        // Start the search after the first character, because a leading equals sign is part of the name.
        name = at..Find(text, at + 1, AttributeNameEnd);
        at = SkipWhite(text, name.End.Value);
        if (at < text.Length && text[at] == '=')
        {
            at = SkipWhite(text, at + 1);
            if (text[at..] is ['"' or '\'', .. var quoted])
            {
                var length = quoted.IndexOf(text[at]);
                (value, at) = length < 0 ? (default, text.Length) : ((at + 1)..(at + 1 + length), at + length + 2);
            }
            else
            {
                value = at..Find(text, at, UnquotedEnd);
                at = value.End.Value;
            }
        }

        return true;
    }

    private static int Find(ReadOnlySpan<char> text, int at, ulong ends)
    {
        while (at < text.Length && !IsIn(ends, text[at]))
        {
            at++;
        }

        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsIn(ulong set, char character) => character < 64 && ((set >> character) & 1) != 0;

    private static bool IsWhite(char character) => IsIn(White, character);

    private static int SkipWhite(ReadOnlySpan<char> text, int at)
    {
        while (at < text.Length && IsWhite(text[at]))
        {
            at++;
        }

        return at;
    }
}
