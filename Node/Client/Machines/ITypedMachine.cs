namespace Wetware.Client;

/// <summary>
/// A machine that can make its typed client. The type arguments tell a container the services without an instance, and without code
/// that is generated at run time.
/// </summary>
/// <typeparam name="TClient">The class of the client.</typeparam>
/// <typeparam name="TInterface">Its interface.</typeparam>
internal interface ITypedMachine<out TClient, out TInterface>
{
    /// <summary>The name in its contract; null if it has none.</summary>
    string? ContractName { get; }

    TClient ClientOf(RemoteMachine machine);
}
