using System.Diagnostics.CodeAnalysis;

namespace Wetware.Client;

/// <summary>The operations of a <see cref="MachineClient"/> that application code uses, as an interface that tests can mock.</summary>
[SuppressMessage("Naming", "CA1716", Justification = "The methods have the names of those of the class.")]
public interface IMachineClient
{
    /// <inheritdoc cref="MachineClient.Get(string)"/>
    IRemoteMachine Get(string name);

    /// <inheritdoc cref="MachineClient.Get{TCommand, TQuery, TReply}"/>
    IRemoteMachine<TCommand, TQuery, TReply> Get<TCommand, TQuery, TReply>(MachineContract<TCommand, TQuery, TReply> contract);
}
