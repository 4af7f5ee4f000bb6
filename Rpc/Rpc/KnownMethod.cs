namespace Wetware.Rpc;

/// <summary>A method of an interface in a loaded assembly.</summary>
/// <param name="Name">As <c>Interface/method</c>.</param>
/// <param name="IsStreaming">Whether the schema says <c>-> stream</c>.</param>
/// <param name="ToleratesLoss">Whether it has a <see cref="LossyStreamAttribute"/>.</param>
internal sealed record KnownMethod(string Name, bool IsStreaming, bool ToleratesLoss);
