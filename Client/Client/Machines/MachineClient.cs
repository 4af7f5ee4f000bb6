using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>The replicated state machines of applications, wherever they are hosted. Safe for concurrent use.</summary>
public sealed class MachineClient : IMachineClient
{
    private readonly ISessionSource _source;
    private readonly ConcurrentDictionary<string, RemoteMachine> _machines = new(StringComparer.Ordinal);

    internal MachineClient(ISessionSource source) => _source = source;

    /// <summary>Returns a machine by its name, without asking the cluster. Calls fail if no node has registered it.</summary>
    /// <exception cref="WetwareException">No machine can have this name.</exception>
    public RemoteMachine Get(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _machines.GetOrAdd(
            name,
            static (name, source) =>
                MachineLimits.IsName(name) ? new(source, name) : throw new WetwareException(FailureReason.Invalid, MachineLimits.NameRule),
            _source
        );
    }

    /// <summary>Returns a machine with typed commands, without asking the cluster.</summary>
    /// <exception cref="WetwareException">No machine can have the name of the contract.</exception>
    public RemoteMachine<TCommand, TQuery, TReply> Get<TCommand, TQuery, TReply>(MachineContract<TCommand, TQuery, TReply> contract)
    {
        ArgumentNullException.ThrowIfNull(contract);
        return new(Get(contract.Name), contract);
    }

    /// <summary>Lists the machines to which the session has access, with the state of each replica.</summary>
    /// <exception cref="WetwareException">The node refused, was lost, or has no quorum.</exception>
    public Task<IReadOnlyList<MachineInfo>> ListAsync(CancellationToken cancellationToken = default)
    {
        return _source.CallAsync(AskAsync, cancellationToken);

        async Task<IReadOnlyList<MachineInfo>> AskAsync(GrantedServices services)
        {
            using var answer = services.Machines.List(cancellationToken);
            var machines = new List<MachineInfo>();
            foreach (var machine in (await answer.ConfigureAwait(false)).Machines)
            {
                machines.Add(MachineCodec.Read(machine));
            }

            return machines;
        }
    }

    /// <summary>Switches a machine with <see cref="MachineRegistration.HoldUpgrade"/> to the version that all its replicas have.</summary>
    /// <remarks>
    /// Older builds of the application cannot run the machine afterwards. Without a newer version, nothing changes. Needs the right
    /// <c>member-admin.change</c>.
    /// </remarks>
    /// <exception cref="WetwareException">The machine is unknown, or a replica has an older build or does not work.</exception>
    public Task UpgradeAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeAsync(MachineChange.Upgrade, name, "", cancellationToken);

    /// <summary>
    /// Gives a machine a new name. The former name keeps working, for calls and registrations, until it is passed to <c>RemoveAsync</c>.
    /// </summary>
    /// <remarks>Needs the right <c>member-admin.change</c>.</remarks>
    /// <exception cref="WetwareException">The machine is unknown or still has a former name, or the new name is taken.</exception>
    public Task RenameAsync(string name, string newName, CancellationToken cancellationToken = default) =>
        ChangeAsync(MachineChange.Rename, name, newName, cancellationToken);

    /// <summary>Deletes a machine with its state. Given the former name of a machine, it removes only that name.</summary>
    /// <remarks>Needs the right <c>member-admin.change</c>.</remarks>
    /// <exception cref="WetwareException">The machine is unknown, or a member still registers it.</exception>
    public Task RemoveAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeAsync(MachineChange.Remove, name, "", cancellationToken);

    /// <summary>
    /// Gives all replicas of a machine the state of one, and resets the running checksums that they compare. That is a replica that still
    /// answers, or else the one on the node of this session. What only the others have computed is lost.
    /// </summary>
    /// <remarks>Needs the right <c>member-admin.change</c>.</remarks>
    /// <exception cref="WetwareException">The machine is unknown, or has no quorum.</exception>
    public Task AcceptAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeAsync(MachineChange.Accept, name, "", cancellationToken);

    IRemoteMachine IMachineClient.Get(string name) => Get(name);

    IRemoteMachine<TCommand, TQuery, TReply> IMachineClient.Get<TCommand, TQuery, TReply>(
        MachineContract<TCommand, TQuery, TReply> contract
    ) => Get(contract);

    private Task<bool> ChangeAsync(MachineChange change, string name, string newName, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(newName);
        return _source.CallAsync(AskAsync, cancellationToken);

        async Task<bool> AskAsync(GrantedServices services)
        {
            using var answer = services.Machines.Change((byte)change, name, newName, cancellationToken);
            await answer.ConfigureAwait(false);
            return true;
        }
    }
}
