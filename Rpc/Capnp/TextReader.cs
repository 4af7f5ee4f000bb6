using System.Text;

namespace Wetware.Capnp;

/// <summary>
/// Text in a message: UTF-8, not necessarily valid. Valid while its message is open. The default value is empty.
/// </summary>
public readonly struct TextReader : IPointerReader<TextReader>, IEquatable<string>
{
    private readonly DataReader _bytes;

    internal TextReader(DataReader bytes) => _bytes = bytes;

    /// <summary>The bytes, without the NUL at the end.</summary>
    public ReadOnlySpan<byte> Utf8 => _bytes.Span;

    /// <summary>The bytes, without the NUL at the end. They stay valid, as <see cref="DataReader.Memory"/> does.</summary>
    public ReadOnlyMemory<byte> Memory => _bytes.Memory;

    /// <summary>The length in bytes, without the NUL at the end.</summary>
    public int Length => _bytes.Length;

    /// <summary>Whether the text is empty.</summary>
    public bool IsEmpty => _bytes.IsEmpty;

    /// <inheritdoc/>
    public static TextReader Read(PointerReader pointer) => pointer.GetText();

    /// <summary>The text as a string. Invalid UTF-8 becomes U+FFFD.</summary>
    public override string ToString() => _bytes.IsEmpty ? "" : _bytes.Confirm(Encoding.UTF8.GetString(Utf8));

    /// <summary>Whether the texts are equal.</summary>
    public bool Equals(string? other) => other is not null && Equals(other.AsSpan());

    /// <summary>Whether the texts are equal.</summary>
    public bool Equals(ReadOnlySpan<char> other)
    {
        var rest = Utf8;
        if (Encoding.UTF8.GetByteCount(other) != rest.Length)
        {
            return false;
        }

        Span<byte> chunk = stackalloc byte[256];
        while (!other.IsEmpty)
        {
            System.Text.Unicode.Utf8.FromUtf16(
                other,
                chunk,
                out var read,
                out var written,
                replaceInvalidSequences: true,
                isFinalBlock: true
            );
            if (!rest[..written].SequenceEqual(chunk[..written]))
            {
                return false;
            }

            rest = rest[written..];
            other = other[read..];
        }

        return rest.IsEmpty;
    }

    /// <inheritdoc/>
    public override bool Equals(object? obj) =>
        obj is string text ? Equals(text) : obj is TextReader other && Utf8.SequenceEqual(other.Utf8);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(Utf8);
        return hash.ToHashCode();
    }

    /// <summary>Whether both are the same bytes.</summary>
    public static bool operator ==(TextReader left, TextReader right) => left.Utf8.SequenceEqual(right.Utf8);

    /// <summary>Whether both differ.</summary>
    public static bool operator !=(TextReader left, TextReader right) => !(left == right);

    /// <summary>The text as a string.</summary>
    public static implicit operator string(TextReader text) => text.ToString();

    /// <summary>The text as bytes.</summary>
    public static implicit operator ReadOnlySpan<byte>(TextReader text) => text.Utf8;
}
