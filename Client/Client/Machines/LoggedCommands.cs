using System.Buffers;
using System.Text.Json;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>The commands of a JSON machine as its log keeps them. Safe for concurrent use.</summary>
/// <remarks>
/// A build that has renamed Amount to Total must not replay <c>{"Amount":40}</c> as 0, so it stops at that command. But an HTTP client may
/// have sent the same JSON to a build with Total, which has applied it as 0 with a warning. The log has such a command with a mark before
/// it, and each build replays it.
/// </remarks>
internal sealed class LoggedCommands<T>(JsonPayloadSerializer<T> serializer) : IPayloadSerializer<T>
{
    private const byte ForeignMark = (byte)'~';

    private MessageJson Json => serializer.Whole!;

    public void Serialize(T value, IBufferWriter<byte> output) => serializer.Serialize(value, output);

    public T Deserialize(ReadOnlySpan<byte> payload) =>
        serializer.Read(Unmarked(payload), headers: default, refusesRenames: payload is not [ForeignMark, ..]);

    /// <inheritdoc cref="IObjectCodec.ToWholeFormat" path="/summary"/>
    public ReadOnlySpan<byte> ToLogged(ReadOnlySpan<byte> command, bool mayBeForeign)
    {
        var logged = Json.Enums.ToLogged(command);
        return mayBeForeign && logged.Length < MachineLimits.CommandBytesMax && LooksRenamed(command)
            ? (byte[])[ForeignMark, .. logged]
            : logged;
    }

    /// <inheritdoc cref="IObjectCodec.FingerprintOf"/>
    public ulong FingerprintOf(ReadOnlySpan<byte> command) =>
        CommandFingerprint.Of(JsonDigest.Mix(Json.Digest.Schema), JsonDigest.OfCommand(Json.Enums.TranslateCall(Unmarked(command))));

    private static ReadOnlySpan<byte> Unmarked(ReadOnlySpan<byte> command) => command is [ForeignMark, .. var rest] ? rest : command;

    private bool LooksRenamed(ReadOnlySpan<byte> command)
    {
        try
        {
            return UnplacedData.Find(command, Json.Shape).Renames is not null;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The validation reports malformed JSON.
            return false;
        }
    }
}
