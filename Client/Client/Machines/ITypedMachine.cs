namespace Wetware.Client;

/// <summary>
/// A state machine that can create its typed client. The type arguments let a dependency injection container register the client without an
/// instance, and without code that is generated at run time.
/// </summary>
/// <typeparam name="TClient">The class of the client.</typeparam>
/// <typeparam name="TInterface">Its interface.</typeparam>
internal interface ITypedMachine<out TClient, out TInterface>
{
    /// <summary>The machine's name according to its <c>MachineContract</c>; null if it has no contract.</summary>
    string? ContractName { get; }

    TClient ClientOf(RemoteMachine machine);
}
