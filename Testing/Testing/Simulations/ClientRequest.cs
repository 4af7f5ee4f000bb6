namespace Wetware.Testing.Simulations;

/// <summary>A request of a client.</summary>
/// <param name="Number">Identifies the operation within its workload. A retry has the same number.</param>
/// <param name="Payload">A command, or a query.</param>
/// <param name="IsQuery">Whether it is a query. Otherwise, it is a command.</param>
internal readonly record struct ClientRequest(ulong Number, byte[] Payload, bool IsQuery);
