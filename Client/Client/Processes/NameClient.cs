using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// The cluster-wide registry of process names. A name is unique within its environment (a namespace for names), and is removed when its
/// process ends. An empty string stands for the environment <c>default</c>. Safe for concurrent use. Every method throws
/// <see cref="WetwareException"/> if the node refuses the call or has no quorum.
/// </summary>
public sealed class NameClient
{
    private readonly ISessionSource _source;

    internal NameClient(ISessionSource source) => _source = source;

    /// <summary>Names a running process. It fails with <see cref="FailureReason.Conflict"/> if another process has the name.</summary>
    public Task PutAsync(string name, ProcessAddress process, string environment = "", CancellationToken cancellationToken = default) =>
        AskAsync(
            async names =>
            {
                using var answer = names.Put(environment, name, process.Node.Value, process.Process, cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>The process with a name; null if there is none.</summary>
    public Task<ProcessAddress?> GetAsync(string name, string environment = "", CancellationToken cancellationToken = default) =>
        AskAsync(
            async names =>
            {
                using var answer = names.Get(environment, name, cancellationToken);
                var found = await answer.ConfigureAwait(false);
                return Address(found.Node, found.Process);
            },
            cancellationToken
        );

    /// <summary>Removes a name, and returns the process that had it; null if there is none.</summary>
    public Task<ProcessAddress?> RemoveAsync(string name, string environment = "", CancellationToken cancellationToken = default) =>
        AskAsync(
            async names =>
            {
                using var answer = names.Remove(environment, name, cancellationToken);
                var found = await answer.ConfigureAwait(false);
                return Address(found.Node, found.Process);
            },
            cancellationToken
        );

    /// <summary>The names of an environment, in order.</summary>
    public Task<IReadOnlyDictionary<string, ProcessAddress>> ListAsync(
        string environment = "",
        CancellationToken cancellationToken = default
    ) =>
        AskAsync<IReadOnlyDictionary<string, ProcessAddress>>(
            async names =>
            {
                using var answer = names.List(environment, cancellationToken);
                var all = new SortedDictionary<string, ProcessAddress>(StringComparer.Ordinal);
                foreach (var entry in (await answer.ConfigureAwait(false)).Entries)
                {
                    all[entry.Name.ToString()] = new ProcessAddress(new ServerId(entry.Node), entry.Process);
                }

                return all;
            },
            cancellationToken
        );

    private static ProcessAddress? Address(ulong node, ulong process) => node == 0 ? null : new ProcessAddress(new ServerId(node), process);

    private Task<T> AskAsync<T>(Func<ProcessNames.Client, Task<T>> ask, CancellationToken cancellationToken) =>
        _source.CallAsync(services => ask(services.Names), cancellationToken);
}
