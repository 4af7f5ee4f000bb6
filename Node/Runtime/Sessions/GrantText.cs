using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Host.Platform.Settings;

namespace Wetware.Host.Sessions;

/// <summary>
/// Parses one grant: a service, an action and a name, as in <c>queues.publish=orders/*</c>. Without an action, all actions are granted;
/// without a name, all names.
/// </summary>
internal static class GrantText
{
    /// <summary>
    /// The prefix of the names of queues and topics that only nodes use, for example for revocations, policies and crawls.
    /// </summary>
    public const string Reserved = "ww/";

    /// <summary>Every service of the node.</summary>
    public const string All = "all";

    /// <summary>Adds messages or registrations.</summary>
    public const string Publish = "publish";

    /// <summary>Takes messages from a queue.</summary>
    public const string Consume = "consume";

    /// <summary>Creates queues, and revives or drops dead messages.</summary>
    public const string Manage = "manage";

    /// <summary>Receives the messages of a topic.</summary>
    public const string Subscribe = "subscribe";

    /// <summary>Reads anchors (named slots in a node's memory), keys with values, or the state of the members.</summary>
    public const string Read = "read";

    /// <summary>Changes anchors or keys with values.</summary>
    public const string Write = "write";

    /// <summary>Offers a service in the registry.</summary>
    public const string Provide = "provide";

    /// <summary>Searches for a service in the registry.</summary>
    public const string Find = "find";

    /// <summary>Sends HTTP requests to a host.</summary>
    public const string Fetch = "fetch";

    /// <summary>Changes members and the policy, and copies the state.</summary>
    public const string Change = "change";

    /// <summary>The name of the policy setting for an account's storage quota. It sets a limit, and grants no right.</summary>
    public const string QueueQuota = ServiceNames.Queues + ".bytes-max";

    private static readonly Dictionary<string, string[]> s_actions = new(StringComparer.Ordinal)
    {
        [ServiceNames.Queues] = [Publish, Consume, Manage, Read, Write],
        [ServiceNames.PubSub] = [Publish, Subscribe],
        [ServiceNames.Anchors] = [Read, Write],
        [ServiceNames.Registry] = [Provide, Find],
        [ServiceNames.Names] = [Read, Write],
        [ServiceNames.Blobs] = [Read, Write],
        [ServiceNames.Machines] = [Read, Write],
        [ServiceNames.Detach] = [Read, Write],
        [ServiceNames.Http] = [Fetch],
        [ServiceNames.MemberAdmin] = [Read, Change],
        [ServiceNames.Processes] = [ProgramLimits.Count, ProgramLimits.Memory, ProgramLimits.Time],
    };

    /// <summary>The actions of a service; none if it is granted as a whole, as <c>processes</c> is within its limits.</summary>
    public static IReadOnlyList<string> ActionsOf(string service) =>
        service == ServiceNames.Processes ? [] : s_actions.GetValueOrDefault(service, []);

    /// <summary>Parses a grant.</summary>
    /// <returns>The service, and what limits it; null if it is granted as a whole.</returns>
    /// <exception cref="WetwareOptionsException">It is invalid.</exception>
    public static (string Service, NameScope? Names, ProgramLimits? Programs) Parse(string text)
    {
        var (left, name) = Split(text, '=');
        var (service, action) = Split(left, '.');
        Require(service.Length > 0 && name is not "" && action is not "", $"'{text}' is not a grant, such as queues.publish=orders/*");
        if (service == All)
        {
            Require(action is null && name is null, $"'{text}': '{All}' has no actions and names");
            return (All, null, null);
        }

        if (action is null && name is null)
        {
            return (service, null, null);
        }

        Require(s_actions.TryGetValue(service, out var actions), $"'{text}': '{service}' can only be granted as a whole");
        Require(
            action is null || actions!.Contains(action),
            $"'{text}': '{service}' has no '{action}'{NearestName.Advice(action ?? "", actions!)}; it has {string.Join(", ", actions!)}"
        );
        if (service == ServiceNames.Processes)
        {
            var limits = action is null || name is null ? null : Reading(text, () => ProgramLimits.Parse(action, name));
            Require(limits is not null, $"'{text}': the value of a limit is missing or invalid");
            return (service, null, limits);
        }

        Require(service is not (ServiceNames.MemberAdmin or ServiceNames.Blobs) || name is null, $"'{text}': '{service}' has no names");
        name ??= "*";
        if (service == ServiceNames.Http)
        {
            return (service, new NameScope(actions!, HostPattern.Canonical(name, text)), null);
        }

        Require(!name[..^1].Contains('*', StringComparison.Ordinal), $"'{text}': a star can only be the last character");
        return (service, new NameScope(action is null ? actions! : [action], Canonical(service, name, text)), null);
    }

    /// <summary>Parses the bytes of a quota; null if the text is about something else.</summary>
    /// <exception cref="WetwareOptionsException">Its value is invalid.</exception>
    public static long? ParseQuota(string text) =>
        Split(text, '=') is not (QueueQuota, var value) ? null
        : value is not null && Reading(text, () => SizeText.Parse<long>(value)) is >= 0 and var bytes ? bytes
        : throw new WetwareOptionsException($"'{text}': the quota needs a size, such as 10GiB");

    /// <summary>The text of a quota.</summary>
    public static string DescribeQuota(long bytes) => $"{QueueQuota}={SettingText.Format(bytes, isSize: true)}";

    /// <summary>Refuses a name that only nodes use. No grant includes these.</summary>
    /// <exception cref="WetwareException">The name is reserved.</exception>
    public static void RequireFree(string name, string what)
    {
        if (name.StartsWith(Reserved, StringComparison.Ordinal))
        {
            throw new WetwareException(FailureReason.Denied, $"{what} '{name}' is for nodes only: names with '{Reserved}' are reserved");
        }
    }

    /// <summary>
    /// Normalizes the name in a grant. The path of an anchor (a named slot in a node's memory) loses its leading slash, because it is
    /// compared relative to the node. Other names are unchanged.
    /// </summary>
    private static string Canonical(string service, string name, string text)
    {
        if (service != ServiceNames.Anchors)
        {
            return name;
        }

        var path = name.StartsWith('/') ? name[1..] : name;
        Require(
            !path.Split('/').Any(static part => part is "" or "." or ".."),
            $"'{text}': write the path without '.', '..' and empty names, such as /jobs/*"
        );
        return path;
    }

    private static T Reading<T>(string grant, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (ValueException failure)
        {
            throw new WetwareOptionsException($"'{grant}': the value {failure.Message}");
        }
    }

    private static (string Left, string? Right) Split(string text, char separator)
    {
        var at = text.IndexOf(separator, StringComparison.Ordinal);
        return at < 0 ? (text, null) : (text[..at], text[(at + 1)..]);
    }

    private static void Require(bool holds, string what)
    {
        if (!holds)
        {
            throw new WetwareOptionsException(what);
        }
    }
}
