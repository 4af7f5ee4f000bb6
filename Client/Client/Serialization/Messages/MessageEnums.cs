using System.Buffers;
using System.Text;
using System.Text.Json;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Sends the <see cref="EnumNames"/> of a type along with its values, and translates those of other builds.</summary>
/// <remarks>
/// A queue's message has the names in a header, because other programs read its payload. A machine's command, query or reply has them as
/// its last member. A command or query that takes no further member, such as an array, has the line <c>#names</c> before it. A command without
/// names, such as one from HTTP, enters the log with those of the node.
/// </remarks>
internal sealed class MessageEnums
{
    /// <summary>The most bytes of the names, so that a full batch of commands fits its entry. The largest enums are left out.</summary>
    private const int BytesMax = 2 << 10;

    private readonly Shape _shape;
    private readonly List<Shape> _parts;
    private readonly bool _hasEnums;
    private readonly bool _isStrict;
    private readonly byte[] _names;

    /// <param name="shape">The type.</param>
    /// <param name="isStrict">Whether the rules of cluster level 11 apply, which also name flags.</param>
    public MessageEnums(Shape shape, bool isStrict)
    {
        _isStrict = isStrict;
        _shape = shape;
        _parts = shape.InMessages();
        Type[] all =
        [
            .. EnumNames.Among(_parts).OrderBy(static one => EnumNames.Describe(one).Length),
            .. EnumNames.Among(isStrict ? _parts : [], areFlags: true).OrderBy(static one => EnumNames.Describe(one).Length),
        ];
        var count = all.Length;
        while (Encoding.UTF8.GetByteCount(EnumNames.Describe(all.Take(count))) > BytesMax)
        {
            count--;
        }

        var names = EnumNames.Describe(all.Take(count));

        // An enum that this build writes as its name may still have been stored as a number.
        _hasEnums = _parts.Exists(static one => one.Type.IsEnum || Array.Exists(one.Members, member => one.Of(member.Type).Type.IsEnum));
        _names = Encoding.UTF8.GetBytes(names);
        Unnamed = all[count..];
        Header = count > 0 ? new(names) : null;
        var takesNames = shape.SkipsUnknownMembers || shape.Cases.SkipUnknownMembers;
        Ending = count > 0 && takesNames ? [.. EndingStart, .. JsonEncodedText.Encode(names).EncodedUtf8Bytes, .. "\"}"u8] : [];
    }

    /// <summary>Null if there are no names.</summary>
    public EnumHeader? Header { get; }

    /// <summary>Replaces the closing brace of a command, query or reply; empty if it takes no names.</summary>
    public byte[] Ending { get; }

    /// <summary>The enums whose names do not fit.</summary>
    public Type[] Unnamed { get; }

    private static ReadOnlySpan<byte> EndingStart => ",\"ww:enums\":\""u8;

    /// <summary>Returns the JSON of a command, query or reply without the names.</summary>
    public static ReadOnlySpan<byte> WithoutEnding(ReadOnlySpan<byte> json) =>
        FindEnding(json) is > 0 and var at ? (byte[])[.. json[..at], (byte)'}'] : json;

    /// <summary>Returns a command or a query without the line that has its names.</summary>
    public static ReadOnlySpan<byte> WithoutLine(ReadOnlySpan<byte> json) =>
        json is [(byte)'#', ..] ? json[(json.IndexOf((byte)'\n') + 1)..] : json;

    /// <summary>Copies the JSON of a command, query or reply with the names. Other programs read replies, so those get no line.</summary>
    public void Write(ReadOnlySpan<byte> json, IBufferWriter<byte> output, bool isRequest)
    {
        if (Ending.Length > 0 && json is [(byte)'{', _, .., (byte)'}'])
        {
            output.Write(json[..^1]);
            json = Ending;
        }
        else if (isRequest && Header is not null)
        {
            output.Write("#"u8);
            output.Write(_names);
            output.Write("\n"u8);
        }

        output.Write(json);
    }

    /// <summary>Returns a command that has the names of these rules as a client of release 0.9 would have written it.</summary>
    /// <param name="command">The command.</param>
    /// <param name="earlier">The names of that release for the same type.</param>
    public ReadOnlySpan<byte> ToLevel10(ReadOnlySpan<byte> command, MessageEnums earlier)
    {
        if (command is [(byte)'#', .. var rest] && rest.StartsWith(_names) && rest[_names.Length..] is [(byte)'\n', .. var json])
        {
            return json;
        }

        if (Ending.Length == 0 || Ending.SequenceEqual(earlier.Ending) || !command.EndsWith(Ending))
        {
            return command;
        }

        return earlier.Ending.Length == 0 ? WithoutEnding(command) : (byte[])[.. command[..^Ending.Length], .. earlier.Ending];
    }

    /// <summary>Returns a command as the log keeps it: with its writer's names, or else with those of this build.</summary>
    public ReadOnlySpan<byte> ToLogged(ReadOnlySpan<byte> command) =>
        Header is null
        || command is [(byte)'#', ..]
        || FindEnding(command) > 0
        || command.Length + _names.Length + 2 > MachineLimits.CommandBytesMax
            ? command
            : (byte[])[(byte)'#', .. _names, (byte)'\n', .. command];

    /// <summary>Returns the JSON of a queue's message with the numbers of this build.</summary>
    /// <exception cref="JsonException">This build would misread an enum.</exception>
    public ReadOnlySpan<byte> TranslateMessage(ReadOnlySpan<byte> json, ReadOnlyMemory<byte> headers) =>
        _hasEnums ? Translate(json, EnumHeader.Find(headers), keepsMetadata: false) : json;

    /// <summary>Returns the JSON of a command, query or reply with the numbers of this build.</summary>
    /// <param name="call">The call.</param>
    /// <param name="keepsMetadata">Whether a replica of release 0.8 may read it too, which knows each subclass under one name only.</param>
    /// <inheritdoc cref="TranslateMessage" path="/exception"/>
    public ReadOnlySpan<byte> TranslateCall(ReadOnlySpan<byte> call, bool keepsMetadata = false)
    {
        if (call is [(byte)'#', ..] && call.IndexOf((byte)'\n') is > 0 and var end)
        {
            return Translate(call[(end + 1)..], call[1..end], keepsMetadata);
        }

        if ((Ending.Length > 0 && call.EndsWith(Ending)) || FindEnding(call) is not (> 0 and var at))
        {
            return call;
        }

        var reader = new Utf8JsonReader(call[(at + EndingStart.Length - 1)..^1]);
        reader.Read();
        return Translate(WithoutEnding(call), Encoding.UTF8.GetBytes(reader.GetString()!), keepsMetadata);
    }

    private static int FindEnding(ReadOnlySpan<byte> json)
    {
        var at = json.EndsWith("\"}"u8) ? json[..^2].LastIndexOf((byte)'"') + 1 - EndingStart.Length : -1;
        return at > 0 && json[at..].StartsWith(EndingStart) ? at : -1;
    }

    private ReadOnlySpan<byte> Translate(ReadOnlySpan<byte> json, ReadOnlySpan<byte> names, bool keepsMetadata)
    {
        if (!_hasEnums || names.IsEmpty || names.SequenceEqual(_names))
        {
            return json;
        }

        return MessageMigration.Rewrite(json, _shape, new(Encoding.UTF8.GetString(names), _parts, _isStrict), keepsMetadata);
    }
}
