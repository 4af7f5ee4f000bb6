using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>Which declaration of a queue or a recurring publish is in force. It is stored as JSON, in a key.</summary>
/// <remarks>
/// Build A declares 5 attempts, and build B 2. The first running copy of B has a declaration that the record does not know, so it takes
/// over. A copy of A that restarts during the rollout finds its declaration among the former ones, and must not set 5 again. But after a
/// rollback it must. So it marks the record as claimed, and each copy of B removes that mark. If the mark stays for a minute, no copy of B
/// runs, and A takes over.
/// </remarks>
/// <param name="Queue">Identifies the queue. One that is created again has none of the declared options.</param>
/// <param name="Current">The options that are in force; null before the first declaration.</param>
/// <param name="Former">The options that were in force before, the latest first.</param>
/// <param name="Pending">The names of the options that the queue may not have yet. The others keep what an operator has set.</param>
/// <param name="IsClaimed">Whether a copy with a former declaration waits to take over.</param>
internal sealed partial record DeclarationRecord(
    string Queue,
    Dictionary<string, string>? Current,
    Dictionary<string, string>[] Former,
    string[] Pending,
    bool IsClaimed
)
{
    /// <summary>Former declarations that are remembered. An older one counts as new.</summary>
    private const int FormerMax = 16;

    /// <exception cref="WetwareException">The key has another value, which must not be overwritten.</exception>
    public static DeclarationRecord Read(KeyEntry? entry)
    {
        try
        {
            return entry is null
                ? new("", null, [], [], IsClaimed: false)
                : JsonSerializer.Deserialize(entry.Value.Span, Json.Default.DeclarationRecord) ?? throw new JsonException();
        }
        catch (JsonException failure)
        {
            throw new WetwareException(FailureReason.Invalid, $"key '{entry!.Key}' is no record of declarations; delete it", failure);
        }
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, Json.Default.DeclarationRecord);

    public bool IsCurrent(Dictionary<string, string> options) => Current is not null && AreSame(Current, options);

    /// <summary>Returns the record after a copy has made its declaration; this one if nothing changes.</summary>
    /// <param name="options">What it declares.</param>
    /// <param name="queue">The queue that it has found.</param>
    /// <param name="insists">Whether it takes over even from a later declaration.</param>
    public DeclarationRecord Declare(Dictionary<string, string> options, string queue, bool insists)
    {
        var isCurrent = IsCurrent(options);
        if (!isCurrent && !insists && Array.Exists(Former, one => AreSame(one, options)))
        {
            return IsClaimed ? this : this with { IsClaimed = true };
        }

        if (isCurrent && queue == Queue && !IsClaimed)
        {
            return this;
        }

        var former = isCurrent || Current is null ? Former : [Current, .. Former.Where(one => !AreSame(one, options)).Take(FormerMax - 1)];
        string[] lost = queue == Queue ? [] : [.. options.Keys];
        return new DeclarationRecord(queue, options, former, Pending, IsClaimed: false).WithPending([
            .. lost,
            .. DeclaredOptions.Differences(Current ?? [], options),
        ]);
    }

    public DeclarationRecord WithPending(string[] names) => this with { Pending = [.. Pending.Union(names, StringComparer.Ordinal)] };

    private static bool AreSame(Dictionary<string, string> one, Dictionary<string, string> other) =>
        DeclaredOptions.Differences(one, other).Length == 0;

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true
    )]
    [JsonSerializable(typeof(DeclarationRecord))]
    private sealed partial class Json : JsonSerializerContext;
}
