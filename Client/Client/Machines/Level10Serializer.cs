using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Client.Serialization.Released;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// Reads the commands and queries, and writes the replies and messages, of a JSON machine at cluster level 10. Replicas of release 0.9
/// apply the same entries, so the bytes must never change, and what level 11 refuses is only a warning.
/// </summary>
/// <param name="types">The settings, with their whole contracts.</param>
/// <param name="use">What the values are for.</param>
/// <param name="log">Is told of what they lose.</param>
/// <param name="isQuery">Whether they are queries or answers. A query has no effect, so an answer that level 11 refuses too is refused.</param>
internal sealed class Level10Serializer<T>(PayloadJson types, JsonUse use, LossLog log, bool isQuery = false) : IPayloadSerializer<T>
{
    /// <summary>
    /// A build that has renamed Amount to Total must not replay <c>{"Amount":40}</c> as 0, so it stops at that command. But an HTTP client
    /// may have sent the same JSON to a build with Total, which has applied it as 0 with a warning. The log has such a command with this
    /// mark before it, and each build replays it.
    /// </summary>
    private const byte ForeignMark = (byte)'~';

    public MessageJson Json { get; } = types.MessagesOf(typeof(T), isLevel10: true)!;

    private JsonPayloadSerializer<T> Typed => field ??= ReaderWith(Level10Renames.Find);

    private JsonPayloadSerializer<T> Foreign => field ??= ReaderWith(static (_, _) => null);

    public static ReadOnlySpan<byte> Unmarked(ReadOnlySpan<byte> command) => command is [ForeignMark, .. var rest] ? rest : command;

    /// <summary>Returns a command as the log keeps it.</summary>
    /// <param name="command">The command.</param>
    /// <param name="mayBeForeign">Whether it is accepted although it looks as if one of its members had been renamed.</param>
    public ReadOnlySpan<byte> ToLogged(ReadOnlySpan<byte> command, bool mayBeForeign)
    {
        command = types.MessagesOf(typeof(T))!.Enums.ToLevel10(command, Json.Enums);
        var logged = Json.Enums.ToLogged(command);
        return
            mayBeForeign
            && logged.Length < MachineLimits.CommandBytesMax
            && UnplacedData.FindRename(command, Json.Shape, Level10Renames.Find) is not null
            ? (byte[])[ForeignMark, .. logged]
            : logged;
    }

    public T Deserialize(ReadOnlySpan<byte> payload) =>
        (isQuery || payload is [ForeignMark, ..] ? Foreign : Typed).Deserialize(Unmarked(payload));

    public void Serialize(T value, IBufferWriter<byte> output)
    {
        var json = Json.ForOwnTypeOf(value);
        var names = use == JsonUse.Message ? null : json.Enums;
        try
        {
            WriteAnyway(json, value, output, names);
        }
        catch (WetwareException) when (isQuery)
        {
            if (FindRefusal(value) is not null)
            {
                throw;
            }

            json.Write(value, output, names, isChecked: false);
        }

        // The warning gives the developer time for the remedy.
        if (FindRefusal(value) is { } refusal)
        {
            log.Warn($"{MessageJson.Explain(refusal)}. From cluster level 11 on, such a value is refused");
        }
    }

    private Exception? FindRefusal(T value)
    {
        var unused = PooledBuffer.Rent();
        try
        {
            types.MessagesOf(typeof(T))!.ForOwnTypeOf(value).Write(value, unused, names: null);
            return null;
        }
        catch (Exception refusal) when (refusal is not OutOfMemoryException)
        {
            return refusal;
        }
        finally
        {
            unused.Return();
        }
    }

    private JsonPayloadSerializer<T> ReaderWith(RenameRule renames) =>
        new((JsonTypeInfo<T>)Json.Info)
        {
            Use = use,
            Whole = Json,
            Log = log,
            Renames = renames,
        };

    /// <summary>Writes only the members of the declared types if that is the only way, as for a subclass with a cycle.</summary>
    private void WriteAnyway(MessageJson json, T value, IBufferWriter<byte> output, MessageEnums? names)
    {
        try
        {
            json.Write(value, output, names, isChecked: isQuery);
        }
        catch (Exception failure) when (!isQuery && failure is not OutOfMemoryException)
        {
            if (Declarations.Try(() => JsonSerializer.SerializeToUtf8Bytes(value, types.TypeOf<T>())) is not { } plain)
            {
                throw;
            }

            output.Write(plain);
        }
    }
}
