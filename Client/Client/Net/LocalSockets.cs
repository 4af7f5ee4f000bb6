using System.Globalization;
using System.Net;

namespace Wetware.Client.Net;

/// <summary>Tells which user is at the other end of a TCP connection within this host. Only Linux has a table of that.</summary>
internal static class LocalSockets
{
    private const string Root = "0";

    /// <summary>
    /// Returns the number of the user who owns the other end; null if that is this user or root, is on another host, or cannot be known.
    /// </summary>
    public static string? FindOtherUser(IPEndPoint own, IPEndPoint other) =>
        FindOtherUser(((string[])["/proc/net/tcp", "/proc/net/tcp6"]).Where(File.Exists).SelectMany(File.ReadLines), own, other);

    /// <summary>Like the other overload, for the given rows of the kernel's tables.</summary>
    /// <remarks>
    /// Both ends of such a connection have a row, as in <c>7: 0100007F:2276 0100007F:C350 01 0:0 0:0 0 1000</c>. That is the end at
    /// 127.0.0.1:8822 of a connection from port 50000, and user 1000 owns it.
    /// </remarks>
    internal static string? FindOtherUser(IEnumerable<string> rows, IPEndPoint own, IPEndPoint other)
    {
        string? ownUser = null;
        string? otherUser = null;
        foreach (var row in rows)
        {
            if (row.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [[.., ':'], var local, var remote, _, _, _, _, var user, ..])
            {
                continue;
            }

            if (Is(local, own) && Is(remote, other))
            {
                ownUser = user;
            }
            else if (Is(local, other) && Is(remote, own))
            {
                otherUser = user;
            }
        }

        return otherUser == ownUser || otherUser == Root ? null : otherUser;
    }

    private static bool Is(string field, IPEndPoint end)
    {
        if (int.Parse(field.AsSpan(^4), NumberStyles.HexNumber, CultureInfo.InvariantCulture) != end.Port)
        {
            return false;
        }

        // The kernel prints an address as words of 32 bits, in the processor's byte order.
        var words = field[..^5].Chunk(8).Select(static word => uint.Parse(word, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        return new IPAddress([.. words.SelectMany(BitConverter.GetBytes)]).MapToIPv6().Equals(end.Address.MapToIPv6());
    }
}
