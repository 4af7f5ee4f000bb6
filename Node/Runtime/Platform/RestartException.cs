using Wetware.Core;

namespace Wetware.Host;

/// <summary>A node has stopped because it can only continue after a new start with the same options. It can start at once.</summary>
/// <param name="message">The reason.</param>
/// <param name="inner">The cause, if there is one.</param>
public class RestartException(string message, Exception? inner) : WetwareException(FailureReason.Unavailable, message, inner);
