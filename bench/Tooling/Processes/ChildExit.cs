using System.Text;

namespace Wetware.Tooling.Processes;

/// <summary>How a child process has ended.</summary>
/// <param name="Code">Its exit code.</param>
/// <param name="Bytes">Its standard output; empty without a pipe.</param>
/// <param name="Error">Its standard error; empty without a pipe.</param>
/// <param name="IsKilled">Whether it was killed because its time was up.</param>
internal sealed record ChildExit(int Code, byte[] Bytes, string Error, bool IsKilled)
{
    public string Output => Encoding.UTF8.GetString(Bytes);
}
