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
/// <param name="Queue">
/// The queue's identity. It changes if the queue is deleted and created again, and then all declared options must be applied again.
/// </param>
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
    /// <summary>
    /// The maximum number of former declarations that are remembered. A forgotten declaration counts as new if it appears again.
    /// </summary>
    private const int FormerMax = 16;

    /// <summary>Whether a <see cref="DeclarationAudit"/> asks if any running build still declares it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsQuestioned { get; init; }

    /// <exception cref="WetwareException">The key's value is not a declaration record, so it must not be overwritten.</exception>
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

    /// <summary>
    /// Returns the record that results when a running copy of the application declares its options; this same record if nothing changes.
    /// </summary>
    /// <param name="options">The options that the copy declares.</param>
    /// <param name="queue">The identity of the queue that the copy has found.</param>
    /// <param name="insists">Whether the options take effect even if a later declaration has replaced them.</param>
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
