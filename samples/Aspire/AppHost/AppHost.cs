// Three identical replicas of a web service, which share their carts and elect one manager.
//
//   dotnet run --project samples/Aspire/AppHost
//
// prints the address of Aspire's dashboard, which links to Paxtor's. The replicas answer in turn:
//
//   curl -X POST localhost:5100/carts/ada/apples
//   curl localhost:5100/
//
// Kill the process that has the cart, or the manager. Another replica takes over.
//
// To use a PostgreSQL database instead of voters, add: -- --ConnectionStrings:database='Host=localhost;Username=...'

IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);
IResourceBuilder<IResourceWithConnectionString> paxtor = builder.Configuration["ConnectionStrings:database"] is null
    ? builder.AddPaxtor("paxtor").WithVoters(3)
    : builder.AddConnectionString("database");
builder
    .AddDotnetProject("shop", "../Shop/Shop.csproj")
    .WithReference(paxtor)
    .WaitFor(paxtor)
    .WithHttpHealthCheck("/ready")
    .WithReplicas(3);
builder.Build().Run();
