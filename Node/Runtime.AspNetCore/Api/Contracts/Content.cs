using System.ComponentModel;
using System.Text;
using System.Text.Unicode;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>A JSON object that carries a message's payload or a key's value, either as text or as base64.</summary>
internal abstract record Content
{
    [Description("The content as text. Exactly one of text and base64 is present.")]
    public string? Text
    {
        get => Stored is { IsText: true } text ? Encoding.UTF8.GetString(text.Bytes.Span) : field;
        init;
    }

    [Description("The content in base64. Responses use it for what is not text in UTF-8.")]
    public byte[]? Base64
    {
        get => Stored is { IsText: false } binary ? binary.Bytes.ToArray() : field;
        init;
    }

    /// <summary>The content of a response, which is converted only while it is written. Null in a request.</summary>
    internal StoredContent? Stored { get; private init; }

    /// <summary>The bytes from whichever of the two fields is set. The property is internal, so it does not appear in the JSON.</summary>
    internal ReadOnlyMemory<byte> Bytes
    {
        get =>
            (Text, Base64) switch
            {
                ({ } text, null) => Encoding.UTF8.GetBytes(text),
                (null, { } bytes) => bytes,
                _ => throw Values.Invalid("each message and value needs exactly one of 'text' and 'base64'"),
            };
        init => Stored = new(value, IsText: Utf8.IsValid(value.Span) && !value.Span.ContainsAnyInRange((byte)0, (byte)8));
    }
}

/// <summary>A payload or a value as the cluster has stored it.</summary>
internal sealed record StoredContent(ReadOnlyMemory<byte> Bytes, bool IsText);
