using System.Buffers;
using System.Text;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// A stream between .NET's HTTP client and an HTTP/1 server. It repairs the status line and drops malformed header lines, as browsers do.
/// If the server closes the connection without a response, the stream throws an exception, because the client would otherwise resend the
/// request at once and ignore the crawl delay.
/// </summary>
internal sealed class Http1Stream(Stream inner) : SequentialStream(FileAccess.ReadWrite)
{
    private ReadOnlyMemory<byte> _unread;
    private volatile bool _awaitsHead;
    private bool _isReused;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _awaitsHead = true;
        return inner.WriteAsync(buffer, cancellationToken);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_unread.IsEmpty)
        {
            // The HTTP client can start a read before it writes the request, so _awaitsHead is only checked after the read.
            int read;
            try
            {
                read = await inner.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            }
            catch (IOException) when (_awaitsHead)
            {
                throw Unanswered();
            }

            if (!_awaitsHead || buffer.IsEmpty)
            {
                return read;
            }

            _unread = await ReadHeadAsync(buffer[..read], cancellationToken).ConfigureAwait(false);
            (_awaitsHead, _isReused) = (false, true);
        }

        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = count == _unread.Length ? default : _unread[count..];
        return count;
    }

    public override void Flush() => inner.Flush();

    protected override void Dispose(bool disposing)
    {
        inner.Dispose();
        base.Dispose(disposing);
    }

    private static bool IsHeader(ReadOnlySpan<byte> line) =>
        line.IndexOf((byte)':') is > 0 and var colon && HeaderText.IsToken(Encoding.Latin1.GetString(line[..colon].TrimEnd((byte)' ')));

    /// <summary>Repairs a status line, because browsers accept any case, version and number of spaces in it.</summary>
    private static ReadOnlySpan<byte> Mend(ReadOnlySpan<byte> status) =>
        status.StartsWith("HTTP/1."u8) && status[7..] is [_, (byte)' ', >= (byte)'0', ..] ? status
        : Encoding.Latin1.GetString(status).TrimStart(' ').Split(' ', 2) is [var version, var rest]
        && version.StartsWith("HTTP/", StringComparison.OrdinalIgnoreCase)
            ? Encoding.Latin1.GetBytes($"HTTP/{(version[5..] is "1.0" ? "1.0" : "1.1")} {rest.TrimStart(' ')}")
        : throw new FetchException(FetchProblem.ProtocolBroken);

    private FetchException Unanswered() => new(FetchProblem.ProtocolBroken) { IsStale = _isReused };

    /// <summary>
    /// Reads up to the end of the final response's headers, past any 1xx responses. Returns the valid header lines, followed by the body
    /// bytes that were read with them.
    /// </summary>
    private async ValueTask<ReadOnlyMemory<byte>> ReadHeadAsync(ReadOnlyMemory<byte> first, CancellationToken cancellationToken)
    {
        if (first.IsEmpty)
        {
            throw Unanswered();
        }

        var (got, kept) = (new ArrayBufferWriter<byte>(first.Length), new ArrayBufferWriter<byte>(first.Length));
        got.Write(first.Span);
        var (at, isStatus, isInterim, mayFold) = (0, true, false, false);
        while (kept.WrittenCount == 0 || !isStatus || isInterim)
        {
            var length = got.WrittenSpan[at..].IndexOf((byte)'\n') + 1;
            if (length == 0)
            {
                await ReadMoreAsync(got, cancellationToken).ConfigureAwait(false);
                continue;
            }

            var line = got.WrittenSpan.Slice(at, length);
            var isEnd = line.TrimEnd("\r\n"u8).IsEmpty;
            if (isStatus && isEnd)
            {
                at += length;
                continue;
            }

            line = isStatus ? Mend(line) : line;
            isInterim = isStatus ? line.Length > 9 && line[9] == '1' && !line[9..].StartsWith("101"u8) : isInterim;
            mayFold = !isStatus && (line[0] is (byte)' ' or (byte)'\t' ? mayFold : IsHeader(line));
            kept.Write(isStatus || isEnd || mayFold ? line : []);
            (at, isStatus) = (at + length, isEnd);
        }

        kept.Write(got.WrittenSpan[at..]);
        Invariant.Check(kept.WrittenCount > 0 && at <= got.WrittenCount);
        return kept.WrittenMemory;
    }

    private async ValueTask ReadMoreAsync(ArrayBufferWriter<byte> got, CancellationToken cancellationToken)
    {
        if (got.WrittenCount > Limits.HeaderBytesMax)
        {
            throw new FetchException(FetchProblem.TooLarge);
        }

        var read = await inner.ReadAsync(got.GetMemory(1024), cancellationToken).ConfigureAwait(false);
        got.Advance(read > 0 ? read : throw new FetchException(FetchProblem.ProtocolBroken));
    }
}
