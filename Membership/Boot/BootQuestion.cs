using System.Net;

namespace Wetware.Membership.Boot;

/// <summary>A boot packet that a search for peers wants to send.</summary>
/// <param name="Kind">A request or a survey.</param>
/// <param name="Distance">For a survey: the largest distance at which a peer must answer.</param>
/// <param name="To">The destination.</param>
public readonly record struct BootQuestion(BootPacketKind Kind, byte Distance, IPEndPoint To);
