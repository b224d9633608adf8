using System.Runtime.CompilerServices;

namespace Paxtor.Integrations.Tests;

internal static class Startup
{
    [ModuleInitializer]
    internal static void Run() => Home.Use();
}
